package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

import io.raftify.autoconfigure.Inventories.Capping;
import io.raftify.autoconfigure.Inventories.Configurable;
import io.raftify.autoconfigure.Inventories.Inventory;
import io.raftify.autoconfigure.Inventories.Original;
import io.raftify.autoconfigure.Inventories.Refactored;
import io.raftify.autoconfigure.Inventories.Renamed;
import io.raftify.autoconfigure.Inventories.Sorted;
import io.raftify.autoconfigure.Inventories.Validating;
import io.raftify.node.RaftNode;
import io.raftify.node.ReadUnavailableException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.util.FileSystemUtils;

/** One member that is restarted with edited code. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("extended")
class EditedBeanTests {

    @TempDir
    Path directory;

    private Members members;

    @BeforeEach
    void create() {
        members = new Members(1, directory, Inventories.App.class);
    }

    @AfterEach
    void stop() {
        members.close();
    }

    @Test
    void editAfterGracefulShutdownKeepsTheState() {
        addPens(start(Original.class));
        stop();

        Inventory edited = start(Validating.class);

        assertThat(edited.available("pen")).isEqualTo(505);
        assertThatIllegalArgumentException().isThrownBy(() -> edited.add("pen", 500));
    }

    @Test
    void editAfterKillParksUntilThePreviousVersionHasShutDownGracefully() throws IOException {
        addPens(start(Original.class));
        kill();

        for (int restart = 0; restart < 2; restart++) {
            assertThat(parked(Validating.class)).contains("'inventory.add'", "now throws", "version");
        }

        assertThat(start(Original.class).available("pen")).isEqualTo(505);
        stop();
        assertThat(start(Validating.class).available("pen")).isEqualTo(505);
    }

    @Test
    @Tag("slow")
    void storedMapIsCheckedLikeHeapState() throws IOException {
        String noSnapshot = "raftify.snapshot.shutdown-timeout=0s";
        start(Original.class, noSnapshot).set("pen", 5);
        stop();
        start(Inventories.Stored.class).set("ink", 500);
        kill();

        assertThat(parked(Inventories.StoredAndCapping.class)).contains("inventory.stock");
        Inventory stored = start(Inventories.Stored.class);
        assertThat(stored.available("pen")).isEqualTo(5);
        assertThat(stored.available("ink")).isEqualTo(500);
    }

    @Test
    void changedResultParks() throws IOException {
        addPens(start(Original.class));
        kill();

        assertThat(parked(Capping.class)).contains("'inventory.add'", "different result");
    }

    @Test
    void rejectedCommandDoesNotSucceedOnReplay() throws IOException {
        Inventory strict = start(Validating.class);
        assertThatIllegalArgumentException().isThrownBy(() -> strict.add("pen", 500));
        kill();

        assertThat(parked(Original.class)).contains("'inventory.add'", "now succeeds");
    }

    @Test
    void changedEffectOfVoidCommandParks() throws IOException {
        Inventory inventory = start(Original.class);
        inventory.add("ink", 1);
        inventory.set("pen", 500);
        kill();

        assertThat(parked(Capping.class))
                .contains("'inventory.set'", "inventory.stock")
                .doesNotContain("inventory.add");
    }

    @Test
    void changedSettingParks() throws IOException {
        addPens(start(Configurable.class, "limit=1000"));
        kill();

        assertThat(parked(Configurable.class, "limit=100")).contains("'inventory.add'", "setting");
    }

    @Test
    void acceptanceCoversOnlyTheEntriesItNames() throws IOException {
        addPens(start(Original.class));
        kill();
        String accept = parked(Validating.class).replaceAll(".*(raftify.replay.accept-through=[0-9]+).*", "$1");

        assertThat(start(Validating.class, accept).available("pen")).isEqualTo(5);
        kill();
        assertThat(start(Validating.class).add("pen", 1)).isEqualTo(6);
        kill();

        assertThat(parked(Original.class, accept)).contains("now succeeds");
    }

    @Test
    void refactoringAndItsRollbackNeedNoCeremony() throws IOException {
        addPens(start(Original.class));
        kill();

        assertThat(start(Refactored.class).add("pen", 1)).isEqualTo(506);
        kill();
        assertThat(start(Original.class).available("pen")).isEqualTo(506);
        kill();
        assertThat(start(Refactored.class).add("pen", 1)).isEqualTo(507);
        stop();
        assertThat(start(Original.class).available("pen")).isEqualTo(507);
    }

    @Test
    void changedTypeIsVerifiedAgainstTheCopyOfTheState() throws IOException {
        start(Original.class, "raftify.snapshot.shutdown-timeout=0").set("pen", 500);
        stop();

        assertThat(parked(Inventories.SortedAndCapping.class)).contains("'inventory.set'", "different data");
        assertThat(start(Sorted.class).available("pen")).isEqualTo(500);
    }

    @Test
    void changedTypeWithoutACopyParks() throws IOException {
        start(Original.class).set("pen", 500);
        await().atMost(Duration.ofSeconds(60)).until(() -> Files.exists(directory.resolve("n1/replay/state.v1")));
        kill();
        Files.write(directory.resolve("n1/replay/state.v1"), new byte[3]);

        assertThat(parked(Sorted.class)).contains("[inventory.stock] has changed", "cannot be verified");
    }

    @Test
    void memoryStoreOverExistingDataIsRefusedAndLeavesItIntact() {
        addPens(start(Original.class));
        stop();

        assertThatException()
                .isThrownBy(() -> start(Original.class, "raftify.storage.type=memory"))
                .withStackTraceContaining("holds the data of a member");

        assertThat(start(Original.class).available("pen")).isEqualTo(505);
    }

    @Test
    void nondeterministicResultOfUnchangedCodeOnlyWarns(CapturedOutput output) throws IOException {
        Inventory inventory = start(Original.class);
        inventory.stamp();
        addPens(inventory);
        kill();

        assertThat(start(Original.class).available("pen")).isEqualTo(505);
        assertThat(output).contains("returns a different result on replay");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void renamedFieldParksUntilTheRenameIsDeclared(boolean graceful) throws IOException {
        addPens(start(Original.class));
        if (graceful) {
            stop();
        } else {
            kill();
        }

        assertThat(parked(Renamed.class)).contains("formerly = \"stock\"", "raftify.state.discard=inventory.stock");
        assertThat(start(Refactored.class).available("pen")).isEqualTo(505);
    }

    @Test
    void untouchedFieldWithEqualObjectsCanBeDroppedAfterAKill() throws IOException {
        start(Inventories.WithEmptyShelves.class).add("ink", 1);
        stop();
        addPens(start(Inventories.WithEmptyShelves.class));
        kill();

        assertThat(start(Original.class).available("pen")).isEqualTo(505);
    }

    @Test
    void dataIsDroppedOnlyByItsExactName() {
        addPens(start(Original.class));
        stop();

        assertThat(parked(Renamed.class, "raftify.state.discard=stock")).contains("inventory.stock");
        assertThat(start(Renamed.class, "raftify.state.discard=inventory.stock").available("pen"))
                .isZero();
    }

    @Test
    void recordOfAnotherLogIsIgnored() throws IOException {
        addPens(start(Original.class));
        stop();
        Path old = Files.move(directory.resolve("n1"), directory.resolve("old"));
        FileSystemUtils.copyRecursively(old.resolve("replay"), directory.resolve("n1/replay"));

        Inventory fresh = start(Capping.class);

        assertThat(fresh.add("pen", 1)).isEqualTo(1);
        assertThat(fresh.availableLocally("pen")).isEqualTo(1);
    }

    @Test
    void unwritableRecordIsReportedAndStopsNothing(CapturedOutput output) throws IOException {
        Inventory inventory = start(Original.class);
        Files.createFile(directory.resolve("n1/replay"));

        addPens(inventory);

        assertThat(output).containsOnlyOnce("a replay by edited code would go unchecked");
        assertThat(members.bean("n1", RaftNode.class).warnings().get("replayUnchecked"))
                .contains("cannot be written");
    }

    @Test
    void replayThatNoDigestConfirmsShowsInTheWarnings() throws IOException {
        members.runs("n1", StreamedApp.class)
                .start("n1")
                .getBean(SkippedChecksTests.Streamed.class)
                .set((byte) 1);
        kill();
        members.start("n1").getBean(SkippedChecksTests.Streamed.class).set((byte) 2);
        assertThat(members.bean("n1", RaftNode.class).warnings()).doesNotContainKey("replayUnchecked");
        kill();

        members.runs("n1", EditedStreamedApp.class)
                .start("n1")
                .getBean(SkippedChecksTests.Streamed.class)
                .set((byte) 3);

        assertThat(members.bean("n1", RaftNode.class).warnings().get("replayUnchecked"))
                .contains("no comparable digest confirms");
    }

    @ImportAutoConfiguration({AopAutoConfiguration.class, RaftifyAutoConfiguration.class})
    static class StreamedApp {

        @Bean
        SkippedChecksTests.Streamed streamed() {
            return new SkippedChecksTests.Streamed();
        }
    }

    @ImportAutoConfiguration({AopAutoConfiguration.class, RaftifyAutoConfiguration.class})
    static class EditedStreamedApp {

        @Bean
        SkippedChecksTests.Streamed streamed() {
            return new SkippedChecksTests.StreamedWithoutComparison();
        }
    }

    private static void addPens(Inventory inventory) {
        inventory.add("pen", 500);
        assertThat(inventory.add("pen", 5)).isEqualTo(505);
    }

    private Inventory start(Class<? extends Inventory> version, String... properties) {
        Inventories.deploy(members, "n1", version, properties);
        return members.start("n1").getBean(Inventory.class);
    }

    /** Starts a version that must park and serve nothing, stops it gracefully and returns its reason. */
    private String parked(Class<? extends Inventory> version, String... properties) {
        Inventory inventory = start(version, properties);
        String reason = await().atMost(Duration.ofSeconds(30))
                .until(() -> members.status("n1").parked(), Objects::nonNull);
        assertThatExceptionOfType(ReadUnavailableException.class).isThrownBy(() -> inventory.availableLocally("pen"));
        assertThatExceptionOfType(ReadUnavailableException.class).isThrownBy(() -> inventory.available("pen"));
        stop();
        return reason;
    }

    /** Leaves the files as they are at this moment, as kill -9 does. */
    private void kill() throws IOException {
        Path live = directory.resolve("n1");
        Path frozen = directory.resolve("frozen");
        try (Stream<Path> files = Files.walk(live)) {
            for (Path file : files.filter(each -> !each.endsWith("member.lock")).toList()) {
                Files.copy(file, frozen.resolve(live.relativize(file)));
            }
        }
        stop();
        FileSystemUtils.deleteRecursively(live);
        Files.move(frozen, live);
    }
}
