package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.autoconfigure.Inventories.Capping;
import io.raftify.autoconfigure.Inventories.CappingWithNewCommand;
import io.raftify.autoconfigure.Inventories.Inventory;
import io.raftify.autoconfigure.Inventories.Original;
import io.raftify.autoconfigure.Inventories.Refactored;
import io.raftify.autoconfigure.Inventories.Sorted;
import io.raftify.autoconfigure.Inventories.Validating;
import io.raftify.node.RaftNode;
import io.raftify.node.ReadUnavailableException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.util.FileSystemUtils;

/** Three members that get edited code one at a time. */
@Tag("slow")
class RollingEditTests {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final List<String> IDS = List.of("n1", "n2", "n3");

    @TempDir
    Path directory;

    private Members members;

    @BeforeEach
    void start() {
        members = new Members(3, directory, Inventories.App.class, "raftify.election.timeout=1s");
        IDS.forEach(id -> Inventories.deploy(members, id, Original.class));
        members.start();
        IDS.forEach(id -> awaitPens(id, 0));
        inventory("n1").add("pen", 500);
        inventory("n1").add("pen", 5);
    }

    @AfterEach
    void stop() {
        members.close();
    }

    @Test
    void everyMemberKeepsTheStateAndSoDoesOneThatLosesItsDiskLater() throws IOException {
        for (String id : IDS) {
            roll(id, Validating.class);
            IDS.forEach(each -> awaitPens(each, 505));
        }

        replaceDisk("n2", Validating.class);

        awaitPens("n2", 505);
    }

    @Test
    void emptyMemberThatRunsTheOldLogWithNewCodeGetsTheStateOfTheOthers() throws IOException {
        for (String id : IDS) {
            roll(id, Original.class);
            awaitPens(id, 505);
        }

        replaceDisk("n3", Validating.class);

        awaitPens("n3", 505);
    }

    @ParameterizedTest
    @ValueSource(classes = {Capping.class, CappingWithNewCommand.class})
    void divergenceIsDetectedAfterOneCommand(Class<? extends Inventory> edited) {
        roll("n3", edited);

        inventory("n1").add("pen", 500);

        awaitStandby("n3", () -> {});
        IDS.forEach(id -> awaitPens(id, 1_005));
    }

    @Test
    void divergenceIsDetectedWhileTheLogIsNeverIdle() {
        roll("n3", Capping.class);

        awaitStandby("n3", () -> inventory("n1").add("ink", 500));

        assertThat(members.status("n1").lastIndex())
                .as("before the first checkpoint")
                .isLessThan(1_000);
    }

    @Test
    void refactoringsBesideEachOtherDoNotDiverge() {
        roll("n2", Refactored.class);
        awaitPens("n2", 505);
        roll("n3", Sorted.class);
        awaitPens("n3", 505);

        inventory("n1").add("ink", 1);

        await().during(Duration.ofSeconds(3))
                .atMost(PATIENCE)
                .until(() -> IDS.stream().allMatch(id -> inventory(id).available("ink") == 1));
    }

    private void roll(String id, Class<? extends Inventory> version) {
        members.stop(id);
        Inventories.deploy(members, id, version);
        members.start(id);
    }

    private void replaceDisk(String id, Class<? extends Inventory> version) throws IOException {
        members.stop(id);
        FileSystemUtils.deleteRecursively(directory.resolve(id));
        roll(id, version);
    }

    private Inventory inventory(String id) {
        return members.bean(id, Inventory.class);
    }

    private void awaitPens(String id, int expected) {
        int first = await().atMost(PATIENCE)
                .ignoreException(ReadUnavailableException.class)
                .until(() -> inventory(id).available("pen"), Objects::nonNull);
        assertThat(first).as("the first answer of %s", id).isEqualTo(expected);
    }

    private void awaitStandby(String id, Runnable traffic) {
        await().atMost(PATIENCE).pollInterval(Duration.ofMillis(30)).untilAsserted(() -> {
            traffic.run();
            assertThat(members.bean(id, RaftNode.class).deployment().standbys()).containsExactly(id);
        });
    }
}
