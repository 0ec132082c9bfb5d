package io.raftify.storage.file;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.entity.PeerId;
import io.raftify.storage.Entries;
import io.raftify.storage.SmallDisk;
import io.raftify.storage.TermAndVote;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A small file system of its own is needed, and so the right to mount one. */
@EnabledOnOs(OS.LINUX)
class FullDiskTest {

    @TempDir
    Path mountPoint;

    @Test
    void a_full_disk_stops_the_store_with_a_message_and_loses_nothing_acknowledged() throws Exception {
        try (SmallDisk disk = SmallDisk.mount(mountPoint, 4)) {
            fillUntilItFails(disk.directory().resolve("data"));
        }
    }

    private void fillUntilItFails(Path directory) {
        long acknowledged = 0;
        try (FileMemberStore store = FileMemberStore.open(directory, "orders", "n1", 0)) {
            while (store.log().appendEntry(Entries.entry(acknowledged + 1, 1, new byte[10_000]))) {
                acknowledged++;
                assertThat(acknowledged).isLessThan(500);
            }
            assertThat(store.failure())
                    .contains("the disk is full")
                    .contains(directory.toString())
                    .contains("Free or add space");
            assertThat(acknowledged).isGreaterThan(100);
            assertThat(new TermAndVote(store).setTermAndVotedFor(2, new PeerId("n1", 0)))
                    .isFalse();
            assertThat(store.log().getEntry(acknowledged).getData().remaining()).isEqualTo(10_000);
        }
        try (FileMemberStore store = FileMemberStore.open(directory, "orders", "n1", 0)) {
            // The last write may be there all the same.
            assertThat(store.log().getLastLogIndex()).isBetween(acknowledged, acknowledged + 1);
        }
    }
}
