package io.raftify.chaos.phase;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Holds a member inside each long phase, and injects a second fault. A majority must serve meanwhile. After healing, all members must
 * become ready without a command or an operator, accept a write and hold exactly the acknowledged commands.
 *
 * <p>The phases are: sending, loading or writing a snapshot, replay, join, promotion, repair, {@code raftify trust}, compaction, backup,
 * restore, the format upgrade and shutdown. Each combination of a phase and a fault is a <em>cell</em>. For example, one cell kills the
 * leader while a new member is joining. The members have 45 s from the end of the fault. Select cells as in
 * {@code -Dchaos.phase.cells='^join.kill' -Dchaos.seed=2}.
 *
 * <p>The members run in one JVM, so a simulated pause holds back a member's messages, but not its threads. No cell loses two disks at once.
 */
@Tag("slow")
class SecondFaultTests {

    private static final long SEED = Long.getLong("chaos.seed", 1);

    /** A cell mostly waits for timeouts, so several run at once. */
    private final ExecutorService clusters =
            Executors.newFixedThreadPool(Integer.getInteger("chaos.phase.clusters", 6));

    @TempDir
    Path directory;

    @AfterEach
    void stop() {
        clusters.shutdownNow();
    }

    @TestFactory
    List<DynamicTest> theClusterHealsAfterALeaderChangeWhileAMemberLoadsASnapshot() {
        return play(SecondFaultTests::changesLeaderDuringLoad);
    }

    @TestFactory
    List<DynamicTest> theClusterHealsAfterEveryOtherSecondFault() {
        return play(cell -> !changesLeaderDuringLoad(cell));
    }

    private static boolean changesLeaderDuringLoad(Cell cell) {
        return cell.phase() == Phase.LOADING_A_SNAPSHOT && cell.target() == Cell.Target.LEADER;
    }

    private List<DynamicTest> play(Predicate<Cell> part) {
        System.out.println("seed " + SEED);
        Predicate<String> named =
                Pattern.compile(System.getProperty("chaos.phase.cells", "")).asPredicate();
        List<Cell> cells = Cell.matrix(SEED).stream()
                .filter(cell -> named.test(cell.toString()))
                .toList();
        assertThat(cells).as("cells that match chaos.phase.cells").isNotEmpty();
        return cells.stream()
                .filter(part)
                .map(cell -> {
                    Future<?> played = clusters.submit(() -> {
                        cell.play(directory.resolve(cell.toString()));
                        return null;
                    });
                    return dynamicTest(cell.toString(), played::get);
                })
                .toList();
    }
}
