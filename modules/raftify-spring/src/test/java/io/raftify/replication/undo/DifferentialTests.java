package io.raftify.replication.undo;

import io.raftify.testing.TestRounds;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Generated commands run on a plain world and on one under the undo log. A success equals plain Java, and a rollback changes nothing. */
@ExtendWith(WithConverters.class)
@NullMarked
class DifferentialTests {

    @Test
    void aSuccessEqualsPlainJavaEvenInTheOrderOfHashTables() {
        Seeds.check(TestRounds.of(10, 100), seed -> compare(seed, Turn.Mode.WITHOUT_ROLLBACKS));
    }

    @Test
    void aRollbackKeepsContentOrderAndIdentities() {
        Seeds.check(TestRounds.of(20, 200), seed -> compare(seed, Turn.Mode.WITH_ROLLBACKS));
    }

    @Test
    void aWatchNoticesEachChangeOfAnInnerCommand() {
        Seeds.check(TestRounds.of(20, 200), DifferentialTests::watch);
    }

    @Test
    @Tag("slow")
    void aWatchNoticesEachChangeInThousandsOfWorlds() {
        Seeds.check(2_000, DifferentialTests::watch);
    }

    @Test
    @Tag("slow")
    void thousandsOfWorldsEqualPlainJava() {
        Seeds.check(
                3_000, seed -> compare(seed, seed % 4 == 0 ? Turn.Mode.WITHOUT_ROLLBACKS : Turn.Mode.WITH_ROLLBACKS));
    }

    /** One command runs the whole history, so each inner one meets what the earlier ones have saved and created. */
    private static void watch(long seed) {
        Logged<World> logged = new Logged<>(new World(), World::keepViews);
        List<GeneratedCommand> history = GeneratedCommand.history(seed, Turn.Mode.WITHOUT_ROLLBACKS);
        int committed = (int) (seed % history.size());
        history.subList(0, committed).forEach(command -> logged.commit(world -> command.run(world, command.newTurn())));
        logged.commit(outer -> {
            for (GeneratedCommand command : history.subList(committed, history.size())) {
                Turn turn = command.newTurn();
                Picture before = Picture.asInADigest(outer);
                if (!logged.changes(world -> command.runOneStep(world, turn))) {
                    Lines.assertSame(
                            "The state after " + turn,
                            Picture.asInADigest(outer).lines(),
                            before.lines());
                }
                command.run(outer, turn);
            }
        });
    }

    private static void compare(long seed, Turn.Mode mode) {
        PlainWorld plain = new PlainWorld();
        Logged<World> logged = new Logged<>(new World(), World::keepViews);
        for (GeneratedCommand command : GeneratedCommand.history(seed, mode)) {
            Turn turn = command.newTurn();
            List<String> expected = plain.apply(command);
            try {
                apply(command, turn, logged);
                Lines.assertSame("The trace", turn.trace(), expected);
                Picture.of(logged.bean).assertEquals(plain.picture());
            } catch (AssertionError | RuntimeException failure) {
                throw new AssertionError(
                        "command " + command.number() + ", " + command.fate() + ": " + failure.getMessage() + "\n"
                                + turn,
                        failure);
            }
            if (turn.oneIn(3)) {
                long unused = logged.bean.query();
            }
        }
    }

    private static void apply(GeneratedCommand command, Turn turn, Logged<World> logged) {
        Consumer<World> steps = world -> command.run(world, turn);
        switch (command.fate()) {
            case COMMITTED -> logged.commit(steps);
            case ROLLED_BACK -> logged.assertRollsBack(steps, value -> ConvertedShapes.isReplaceable(turn, value));
            case UNTRACKED -> {
                // The restore of a snapshot changes the state outside any command.
                if (command.number() % 2 == 0) {
                    steps.accept(logged.bean);
                } else {
                    logged.runWithoutRollback(steps);
                }
            }
        }
    }
}
