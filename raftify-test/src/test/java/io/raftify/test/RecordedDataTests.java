package io.raftify.test;

import static io.raftify.test.RaftifyAssertions.assertThatBean;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.context.TestComponent;
import org.springframework.util.FileSystemUtils;

class RecordedDataTests {

    @TempDir
    static Path recording;

    @BeforeAll
    static void record() {
        assertThatBean(Original.class).recordTo(recording, till -> {
            till.add(500);
            till.add(5);
        });
    }

    @Test
    void unchangedBehaviorReplaysAndLeavesTheFilesAlone() throws IOException {
        Map<Path, Long> before = sizes();

        assertThatBean(Original.class)
                .replays(recording, till -> assertThat(till.sum).isEqualTo(505));

        assertThat(sizes()).isEqualTo(before);
        assertThat(before.values()).as("small enough to commit").allMatch(size -> size < 500_000);
    }

    @Test
    void editedCommandFails() {
        assertThatThrownBy(() -> assertThatBean(Edited.class).replays(recording))
                .isInstanceOf(AssertionError.class)
                .hasMessageContainingAll("'till.add'", "till.sum");
    }

    @Test
    void renamedFieldFailsUnlessItIsDiscarded() {
        assertThatThrownBy(() -> assertThatBean(Renamed.class).replays(recording))
                .hasMessageContaining("formerly");
        assertThatBean(Renamed.class)
                .withProperties("raftify.state.discard=till.sum")
                .replays(recording);
    }

    @Test
    void backupIsRestored(@TempDir Path backup) throws IOException {
        FileSystemUtils.copyRecursively(recording.resolve("snapshots"), backup.resolve("snapshots"));

        assertThatBean(Edited.class)
                .replays(backup, till -> assertThat(till.sum).isEqualTo(505));
    }

    @Test
    void recordingWithoutItsLogIsRejected(@TempDir Path checkout) throws IOException {
        FileSystemUtils.copyRecursively(recording, checkout);
        FileSystemUtils.deleteRecursively(checkout.resolve("log"));

        assertThatThrownBy(() -> assertThatBean(Edited.class).replays(checkout)).hasMessageContaining(".gitignore");
    }

    @Test
    void wrongDirectoriesAreRejected(@TempDir Path empty) {
        assertThatThrownBy(() -> assertThatBean(Original.class).replays(empty)).hasMessageContaining("holds no data");
        assertThatThrownBy(() -> assertThatBean(Original.class).recordTo(recording, till -> till.add(1)))
                .hasMessageContaining("not empty");
    }

    private static Map<Path, Long> sizes() throws IOException {
        try (Stream<Path> files = Files.walk(recording)) {
            return files.collect(
                    Collectors.toMap(file -> file, file -> file.toFile().length()));
        }
    }

    @TestComponent("till")
    static class Original {
        @ReplicatedState
        int sum;

        @ReplicatedCommand("till.add")
        public void add(int amount) {
            sum += amount;
        }
    }

    @TestComponent("till")
    static class Edited {
        @ReplicatedState
        int sum;

        @ReplicatedCommand("till.add")
        public void add(int amount) {
            sum += Math.min(amount, 100);
        }
    }

    @TestComponent("till")
    static class Renamed {
        @ReplicatedState
        int total;

        @ReplicatedCommand("till.add")
        public void add(int amount) {
            total += amount;
        }
    }
}
