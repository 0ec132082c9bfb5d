package io.raftify.replication.undo;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** What plain Java does with a history. Instead of a rollback, it runs the commands that succeeded on a new world. */
@NullMarked
final class PlainWorld {

    private final List<GeneratedCommand> kept = new ArrayList<>();
    private World world = replayed();

    /** Returns what the command observed. */
    List<String> apply(GeneratedCommand command) {
        Turn turn = command.newTurn();
        command.run(world, turn);
        if (command.fate() == GeneratedCommand.Fate.ROLLED_BACK) {
            world = replayed();
        } else {
            kept.add(command);
        }
        return turn.trace();
    }

    Picture picture() {
        return Picture.of(world);
    }

    private World replayed() {
        World fresh = new World();
        fresh.keepViews();
        kept.forEach(command -> command.run(fresh, command.newTurn()));
        return fresh;
    }
}
