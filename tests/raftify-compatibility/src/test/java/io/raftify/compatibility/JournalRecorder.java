package io.raftify.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.compatibility.Bank.Accounts;
import io.raftify.compatibility.Bank.Books;
import io.raftify.compatibility.Bank.Postings;
import io.raftify.node.RaftNode;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Records the data directory and a backup of the only member of a {@link Bank}. The snapshot and the backup each have sent and unsent
 * entries. The log after the snapshot has the progress of the receiver, and further unsent entries.
 */
final class JournalRecorder {

    /** The accounts. */
    static final String ACCOUNTS = "accounts.txt";

    /** All entries of the journal, as the release has handed them to the receiver in the end. */
    static final String ENTRIES = "entries.txt";

    /** The number of entries that the receiver had when the data was copied. */
    static final int SENT = 4;

    /** The number of entries that the receiver lacked then. */
    static final int UNSENT = 4;

    private JournalRecorder() {}

    static String directory(String store, int level) {
        return "journal-" + DataRecorder.tablesDirectory(store, level);
    }

    static void record(String store, int level, Path work, Path baseline) throws IOException {
        try (LocalCluster cluster = new LocalCluster(work, Bank.class)) {
            cluster.start(
                    "n1", List.of("n1"), "--raftify.storage.type=" + store, "--raftify.format.max-level=" + level);
            Accounts accounts = cluster.context("n1").getBean(Accounts.class);
            Postings postings = cluster.context("n1").getBean(Postings.class);
            Books books = cluster.context("n1").getBean(Books.class);
            RaftNode node = cluster.node("n1");

            accounts.transfer("sent-before-snapshot", 1, null);
            sendAll(postings, books);
            accounts.transfer("sent-after-snapshot", 20, null);
            DataRecorder.snapshot(node);
            sendAll(postings, books);
            accounts.transfer("unsent", 300, null);
            accounts.transfer("last", 4_000, null);

            assertThat(node.formatLevel()).isEqualTo(level);
            assertThat(books.lines()).hasSize(SENT);
            assertThat(postings.unsent()).isEqualTo(UNSENT);
            DataRecorder.saveAtRest(work, baseline.resolve("members.zip"));
            DataRecorder.snapshot(node);
            try (OutputStream backup = Files.newOutputStream(baseline.resolve("backup.zip"))) {
                node.backUp(backup);
            }

            sendAll(postings, books);
            Files.write(baseline.resolve(ENTRIES), books.lines());
            Files.write(baseline.resolve(ACCOUNTS), accounts.content());
        }
    }

    /** Makes the receiver available until it has all entries. */
    private static void sendAll(Postings postings, Books books) {
        books.open(books.lines());
        await().atMost(LocalCluster.TIMEOUT).until(() -> postings.unsent() == 0);
        books.shut();
    }
}
