package io.raftify.replication.undo;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.replication.encoding.exact.ConvertedValues;
import io.raftify.testing.TestRounds;
import java.util.List;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A generated command overflows the stack at each of its calls in turn, and is rolled back each time. */
@Tag("extended")
@ExtendWith(WithConverters.class)
@NullMarked
class StackOverflowTests {

    private static final int STACK_BYTES = 256 * 1024;

    /** The bulk methods of a {@code ConcurrentHashMap} initialize a class at their first exception. An overflow there would break it. */
    @BeforeAll
    static void failATask() {
        ForkJoinTask.adapt(() -> {}).completeExceptionally(new IllegalStateException());
    }

    @Test
    void anOverflowAtAnyDepthIsRolledBack() throws Exception {
        onSmallStack(TestRounds.of(2, 6));
    }

    @Test
    @Tag("slow")
    void overflowsInManyWorldsAreRolledBack() throws Exception {
        onSmallStack(80);
    }

    private static void onSmallStack(int worlds) throws Exception {
        FutureTask<Boolean> check =
                new FutureTask<>(() -> Seeds.check(worlds, StackOverflowTests::overflowAtEachDepth), true);
        new Thread(null, check, "overflow", STACK_BYTES).start();
        assertThat(check.get(10, TimeUnit.MINUTES)).isTrue();
    }

    private static void overflowAtEachDepth(long seed) {
        Logged<World> logged = new Logged<>(new World(), World::keepViews);
        List<GeneratedCommand> history = GeneratedCommand.history(seed, Turn.Mode.WITH_SNAPSHOTS);
        history.subList(0, 2).forEach(command -> logged.commit(world -> command.run(world, command.newTurn())));
        GeneratedCommand command = history.get(2);

        // An overflow in a static initializer would break that class for all later tests, so the first run has room.
        Turn first = command.newTurn();
        logged.assertRollsBack(
                world -> command.run(world, first), value -> ConvertedShapes.isReplaceable(first, value));

        AtomicBoolean completed = new AtomicBoolean();
        int room = 0;
        for (; !completed.get(); room++) {
            Turn turn = command.newTurn();
            Dive dive = new Dive(room, () -> command.run(logged.bean, turn));
            try {
                logged.assertRollsBack(
                        world -> completed.set(dive.completes()),
                        () -> !completed.get(),
                        value -> completed.get()
                                ? ConvertedShapes.isReplaceable(turn, value)
                                : ConvertedValues.isConverted(value));
            } catch (AssertionError failure) {
                throw new AssertionError(
                        "with room for " + room + " calls: " + failure.getMessage() + "\n" + turn, failure);
            }
        }
        assertThat(room).as("runs that overflowed").isGreaterThan(1);
    }
}
