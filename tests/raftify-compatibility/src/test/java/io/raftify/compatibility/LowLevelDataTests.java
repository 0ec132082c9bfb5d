package io.raftify.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.node.InvalidSettingException;
import io.raftify.testing.LocalMembers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;

/** Data below format level 4 fails the start until the operator accepts that level. The other tests of stored data open it with that setting. */
@Tag("slow")
class LowLevelDataTests {

    record Recording(
            Release release, String directory, int level, String store, Class<?> application, List<String> peers) {

        Path file(String name) {
            return release.file(directory).resolve(name);
        }
    }

    /** The releases that had no level 4, and the last one that can write the lower levels. */
    static Stream<Recording> recordings() {
        List<Recording> recordings = new ArrayList<>();
        for (Release release : List.of(Release.PREVIEW_2, Release.PREVIEW_3, Release.PREVIEW_4)) {
            release.stores().forEach(store -> recordings.add(ofLedger(release, release.formatLevel(), store)));
        }
        for (int level = 1; level < 4; level++) {
            for (String store : Release.PREVIEW_11.stores()) {
                recordings.add(ofLedger(Release.PREVIEW_11, level, store));
                // A member without peers could elect itself and propose at once.
                recordings.add(new Recording(
                        Release.PREVIEW_11,
                        JournalRecorder.directory(store, level),
                        level,
                        store,
                        Bank.class,
                        List.of("n1")));
            }
        }
        return recordings.stream();
    }

    private static Recording ofLedger(Release release, int level, String store) {
        String directory = level == 1 ? store : DataRecorder.tablesDirectory(store, level);
        return new Recording(release, directory, level, store, LedgerApplication.class, LocalCluster.MEMBERS);
    }

    @ParameterizedTest
    @MethodSource("recordings")
    void dataDirectoryIsRefusedAndKeepsItsData(Recording recording, @TempDir Path work) throws IOException {
        Archives.extract(recording.file("members.zip"), work);

        assertRefusedWithoutAChange(recording, work.resolve("n1"));
    }

    @ParameterizedTest
    @MethodSource("recordings")
    void restoredBackupIsRefusedAndKeepsItsData(Recording recording, @TempDir Path work) {
        Path data = work.resolve("n1");
        CliFacts.run("restore", recording.file("backup.zip").toString(), data.toString());

        assertRefusedWithoutAChange(recording, data);
    }

    /** The second start shows that the first has stored nothing that counts as the operator's consent. */
    private static void assertRefusedWithoutAChange(Recording recording, Path data) {
        String before = dump(data);

        assertRefused(recording, data);
        assertRefused(recording, data);

        assertThat(dump(data)).isNotEmpty().isEqualTo(before);
    }

    /** Leaves out the log's last index. The engine elects an only voter as it starts, which appends an entry without data. */
    private static String dump(Path data) {
        return CliFacts.run("dump", "--commands", data.toString()).replaceAll(", up to index \\d+", "");
    }

    private static void assertRefused(Recording recording, Path data) {
        List<String> options = new ArrayList<>(List.of("--raftify.storage.type=" + recording.store()));
        if (recording.application() == LedgerApplication.class && recording.level() >= 2) {
            options.add(DataRecorder.beansOption(recording.level()));
        }
        String[] arguments =
                new LocalMembers<ConfigurableApplicationContext>().arguments("n1", data, recording.peers(), options);

        assertThatThrownBy(() -> SpringApplication.run(recording.application(), arguments)
                        .close())
                .rootCause()
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContainingAll(
                        "format level " + recording.level(),
                        "inside a command",
                        "limit of its writes",
                        "raftify.format.max-level=4");
    }
}
