package io.raftify.storage;

import static io.raftify.storage.Entries.configuration;
import static io.raftify.storage.Entries.entries;
import static io.raftify.storage.Entries.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import io.raftify.internal.DataLayout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** What every store does that keeps its entries over a restart. */
public abstract class DurableStoreContract extends MemberStoreContract {

    /** The same store each time; a new, empty one at first. */
    @Override
    protected abstract MemberStore create();

    @Override
    protected final void reopenIfDurable() {
        reopen();
    }

    protected final void reopen() {
        store.close();
        use(create());
    }

    @Test
    void reopening_keeps_everything() {
        log.appendEntries(entries(1, 100));
        log.appendEntry(configuration(101, 3, "n1", "n2"));
        log.appendEntries(entries(102, 110));
        log.truncatePrefix(50);
        log.truncateSuffix(105);
        new TermAndVote(store).setTermAndVotedFor(4, new PeerId("n3", 0));

        reopen();

        assertThat(log.getFirstLogIndex()).isEqualTo(50);
        assertThat(log.getLastLogIndex()).isEqualTo(105);
        assertThat(log.getEntry(50)).isEqualTo(entry(50, 1));
        assertThat(log.getEntry(105)).isEqualTo(entry(105, 1));
        assertThat(log.getEntry(106)).isNull();
        assertThat(configurationsInLog()).extracting(ConfigurationEntry::getId).containsExactly(new LogId(101, 3));
        assertThat(new TermAndVote(store).getTerm()).isEqualTo(4);
        assertThat(new TermAndVote(store).getVotedFor()).isEqualTo(new PeerId("n3", 0));
        assertThat(log.appendEntry(entry(106, 5))).isTrue();
    }

    @Test
    void scratchFileKeepsItsSizeAndIsIgnoredAfterARestart() throws IOException {
        log.appendEntries(entries(1, 3));
        store.writeScratch();

        reopen();
        store.writeScratch();

        assertThat(Path.of(store.status().directory(), DataLayout.LOG, DataLayout.SCRATCH))
                .hasSize(1);
        assertThat(log.getLastLogIndex()).isEqualTo(3);
        assertThat(log.appendEntry(entry(4, 1))).isTrue();
    }

    @Test
    void failedScratchWriteDoesNotFailTheStore() throws IOException {
        Files.createDirectory(Path.of(store.status().directory(), DataLayout.LOG, DataLayout.SCRATCH));

        assertThatThrownBy(store::writeScratch).isInstanceOf(IOException.class);

        assertThat(store.failure()).isNull();
        assertThat(log.appendEntry(entry(1, 1))).isTrue();
    }

    @Test
    void reopening_keeps_records_and_the_disk_id() {
        String diskId = store.diskId();
        assertThat(store.keep("a", new byte[] {1})).isTrue();
        assertThat(store.keep("b", new byte[0])).isTrue();
        assertThat(store.keep("a", new byte[] {2, 3})).isTrue();

        reopen();

        assertThat(store.record("a")).containsExactly(2, 3);
        assertThat(store.record("b")).isEmpty();
        assertThat(store.diskId()).hasSize(36).isEqualTo(diskId);
    }

    @Test
    void reopening_an_emptied_log_keeps_the_next_index() {
        log.appendEntries(entries(1, 100));
        log.truncatePrefix(500);

        reopen();

        assertThat(log.getFirstLogIndex()).isEqualTo(500);
        assertThat(log.getLastLogIndex()).isEqualTo(499);
        assertThat(log.appendEntry(entry(500, 2))).isTrue();
        log.reset(20);

        reopen();

        assertThat(log.getFirstLogIndex()).isEqualTo(20);
        assertThat(log.getLastLogIndex()).isEqualTo(19);
    }
}
