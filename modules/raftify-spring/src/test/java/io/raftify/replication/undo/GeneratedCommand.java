package io.raftify.replication.undo;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * One command of a generated history.
 *
 * @param seed decides the whole history
 * @param number the position in that history
 */
@NullMarked
record GeneratedCommand(long seed, int number, Turn.Mode mode) {

    /** How a command is applied, and how it ends. */
    enum Fate {
        COMMITTED,
        ROLLED_BACK,
        /** It runs with {@code atomic = false}. */
        UNTRACKED
    }

    static final int PER_WORLD = 14;

    /** The commands of one world use a few neighboring fields, so that they meet each other's data. */
    private static final int NEIGHBORS = 3;

    static List<GeneratedCommand> history(long seed, Turn.Mode mode) {
        return IntStream.range(0, PER_WORLD)
                .mapToObj(number -> new GeneratedCommand(seed, number, mode))
                .toList();
    }

    Fate fate() {
        int roll = new Turn(~seed, number, mode).below(8);
        if (roll == 0) {
            return Fate.UNTRACKED;
        }
        return roll < 4 || number < 2 || mode == Turn.Mode.WITHOUT_ROLLBACKS ? Fate.COMMITTED : Fate.ROLLED_BACK;
    }

    Turn newTurn() {
        return new Turn(seed, number, mode);
    }

    /** Takes the steps. The caller then commits or rolls back. */
    void run(World world, Turn turn) {
        List<Integer> fields = fields();
        Choice choice = new WorldSteps(world, turn).choice();
        turn.repeat(number < 2 ? 16 : 6, () -> choice.take(turn.pick(fields)));
        if (fate() == Fate.ROLLED_BACK && turn.oneIn(2)) {
            turn.becomeReckless();
            turn.repeat(4, () -> choice.take(turn.pick(fields)));
        }
    }

    /** A single step changes little, so no other change hides one that is missed. */
    void runOneStep(World world, Turn turn) {
        new WorldSteps(world, turn).choice().take(turn.pick(fields()));
    }

    private List<Integer> fields() {
        Turn dice = new Turn(seed, PER_WORLD, mode);
        int first = dice.below(10_000);
        List<Integer> fields = new ArrayList<>(List.of(first, dice.below(10_000)));
        dice.repeat(3, () -> fields.add(dice.oneIn(2) ? first + dice.below(NEIGHBORS) : dice.below(10_000)));
        return fields;
    }
}
