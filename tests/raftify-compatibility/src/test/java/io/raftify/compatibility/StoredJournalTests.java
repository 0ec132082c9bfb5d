package io.raftify.compatibility;

import static io.raftify.compatibility.JournalRecorder.SENT;
import static io.raftify.compatibility.JournalRecorder.UNSENT;
import static io.raftify.compatibility.TillCluster.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.compatibility.Bank.Accounts;
import io.raftify.compatibility.Bank.Books;
import io.raftify.compatibility.Bank.Postings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Opens the journals and the {@code @Added} fields that {@link JournalRecorder} recorded. */
@Tag("slow")
class StoredJournalTests {

    record Recording(Release release, int level, String store) {

        Path file(String name) {
            return release.file(JournalRecorder.directory(store, level)).resolve(name);
        }

        String[] options() {
            return DataRecorder.opening(level, "--raftify.storage.type=" + store);
        }
    }

    static Stream<Recording> recordings() {
        return Release.tested()
                .filter(Release::hasJournals)
                .flatMap(release -> release.levels().stream()
                        .flatMap(
                                level -> release.stores().stream().map(store -> new Recording(release, level, store))));
    }

    @ParameterizedTest
    @MethodSource("recordings")
    void dataDirectoryContinuesWithTheUnsentEntries(Recording recording, @TempDir Path work) throws IOException {
        Archives.extract(recording.file("members.zip"), work);
        try (LocalCluster cluster = new LocalCluster(work, Bank.class)) {
            cluster.start("n1", List.of("n1"), recording.options());

            assertWhole(cluster, recording, SENT);
        }
    }

    /** The receiver has lost everything, so it also needs the entries that the journal has kept after it had sent them. */
    @ParameterizedTest
    @MethodSource("recordings")
    void backupHasTheSentEntriesToo(Recording recording, @TempDir Path work) throws Exception {
        Archives.extract(recording.file("backup.zip"), work.resolve("n1"));
        try (LocalCluster cluster = new LocalCluster(work, Bank.class)) {
            cluster.start("n1", LocalCluster.MEMBERS, recording.options());
            cluster.node("n1").recover().get(LocalCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            cluster.node("n1").resume(true, LocalCluster.TIMEOUT).join();

            assertWhole(cluster, recording, 0);
        }
    }

    /** @param received the number of entries that the receiver begins with */
    private static void assertWhole(LocalCluster cluster, Recording recording, int received) throws IOException {
        Accounts accounts = cluster.context("n1").getBean(Accounts.class);
        Postings postings = cluster.context("n1").getBean(Postings.class);
        Books books = cluster.context("n1").getBean(Books.class);
        List<String> entries = Files.readAllLines(recording.file(JournalRecorder.ENTRIES));

        assertThat(patiently("n1 answers").until(accounts::content, Objects::nonNull))
                .contains("last-from Account[cents=-4000, note=null]", "last-to Account[cents=4000, note=größe-last]")
                .isEqualTo(Files.readAllLines(recording.file(JournalRecorder.ACCOUNTS)));
        assertThat(postings.size()).isEqualTo(SENT + UNSENT);
        assertThat(postings.unsent()).isEqualTo(UNSENT);

        books.open(entries.subList(0, received));
        patiently("the receiver has all entries").until(() -> postings.unsent() == 0);
        assertThat(books.lines()).hasSize(SENT + UNSENT).isEqualTo(entries);

        accounts.transfer("new", 5, null);
        patiently("the receiver has the new entries").until(() -> postings.unsent() == 0);
        assertThat(books.lines()).hasSize(SENT + UNSENT + 2).containsSequence(entries);
    }
}
