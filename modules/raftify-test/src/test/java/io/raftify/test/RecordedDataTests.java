package io.raftify.test;

import static io.raftify.test.RaftifyAssertions.assertThatBean;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.context.TestComponent;
import org.springframework.util.FileSystemUtils;

@SuppressWarnings("SameNameButDifferent") // Each Sale is a version of one class.
@Tag("extended")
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
                .hasMessageContainingAll("'till.add'", "till.sum", "recordTo");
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
    void typeChangeDoesNotHideAnEdit(@TempDir Path sales) throws IOException {
        assertThatBean(Shop.class).recordTo(sales, shop -> shop.sell(5_000_000_000L));
        FileSystemUtils.deleteRecursively(sales.resolve("snapshots"));

        assertThatBean(Grown.class)
                .replays(sales, shop -> assertThat(shop.sales).hasSize(1));
        assertThatThrownBy(() -> assertThatBean(GrownAndEdited.class).replays(sales))
                .hasMessageContaining("different data");
        assertThatThrownBy(() -> assertThatBean(Narrowed.class).replays(sales)).hasMessageContaining("does not fit");
        assertThatThrownBy(() -> assertThatBean(RenamedComponent.class).replays(sales))
                .hasMessageContaining("@Formerly(\"cents\")");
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

    @TestComponent("shop")
    static class Shop {
        record Sale(long cents) {}

        @ReplicatedState
        final List<Sale> sales = new ArrayList<>();

        @ReplicatedCommand("shop.sell")
        public void sell(long cents) {
            sales.add(new Sale(cents));
        }
    }

    @TestComponent("shop")
    static class Grown {
        record Sale(long cents, int discount) {}

        @ReplicatedState
        final List<Sale> sales = new ArrayList<>();

        @ReplicatedCommand("shop.sell")
        public void sell(long cents) {
            sales.add(new Sale(cents, 0));
        }
    }

    @TestComponent("shop")
    static class GrownAndEdited {
        record Sale(long cents, int discount) {}

        @ReplicatedState
        final List<Sale> sales = new ArrayList<>();

        @ReplicatedCommand("shop.sell")
        public void sell(long cents) {
            sales.add(new Sale(2 * cents, 0));
        }
    }

    @TestComponent("shop")
    static class Narrowed {
        record Sale(int cents) {}

        @ReplicatedState
        final List<Sale> sales = new ArrayList<>();

        @ReplicatedCommand("shop.sell")
        public void sell(long cents) {
            sales.add(new Sale((int) cents));
        }
    }

    @TestComponent("shop")
    static class RenamedComponent {
        record Sale(long price) {}

        @ReplicatedState
        final List<Sale> sales = new ArrayList<>();

        @ReplicatedCommand("shop.sell")
        public void sell(long cents) {
            sales.add(new Sale(cents));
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
