package io.raftify.console;

import io.raftify.node.CommittedCommand;
import io.raftify.replication.ReplicatedStateMachine;
import io.raftify.seam.InternalNode;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The last commands in the log, without their arguments. Each entry is read once, however many consoles are open. */
final class RecentCommands {

    private static final Logger log = LoggerFactory.getLogger(RecentCommands.class);
    private static final int SHOWN = 12;

    record Row(long index, long time, String name, String proposer, int bytes) {}

    private final InternalNode node;
    private final boolean named;
    private final Deque<Row> rows = new ArrayDeque<>();
    private long readThrough;

    /** The commands of a custom state machine are not {@code named}. */
    RecentCommands(InternalNode node, boolean named) {
        this.node = node;
        this.named = named;
    }

    /** Newest first. */
    synchronized List<Row> upTo(long appliedIndex) {
        long from = Math.max(readThrough, appliedIndex - SHOWN) + 1;
        try {
            for (CommittedCommand command : node.commands(from, SHOWN)) {
                String name = named ? ReplicatedStateMachine.commandName(command) : "(custom)";
                rows.addFirst(
                        new Row(command.index(), command.time(), name, command.proposer(), command.bytes().length));
                readThrough = command.index();
                if (rows.size() > SHOWN) {
                    rows.removeLast();
                }
            }
        } catch (RuntimeException unreadable) {
            // The member reports a damaged log as its failure, which the console must still be able to show.
            log.debug("The console cannot read the log from entry {}", from, unreadable);
        }
        return List.copyOf(rows);
    }
}
