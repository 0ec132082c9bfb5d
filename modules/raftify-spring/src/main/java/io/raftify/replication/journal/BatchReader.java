package io.raftify.replication.journal;

import io.raftify.replication.StoredMap;
import io.raftify.replication.journal.Journal.Batch;
import io.raftify.replication.journal.Journal.Entry;
import io.raftify.replication.journal.Journal.Position;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/** Reads one batch of a journal, inside a query. */
@NullMarked
final class BatchReader<E> {

    private final String journal;
    private final StoredMap<Stamp, E> entries;
    private Step step = new Step();
    private int steps = 1;

    BatchReader(String journal, StoredMap<Stamp, E> entries) {
        this.journal = journal;
        this.entries = entries;
    }

    /** Ends with the command that fills one {@link Step}, or before a command with an entry that cannot be read. */
    Batch<E> read(Position from) {
        Iterator<Stamp> stamps =
                entries.tailMap(Stamp.lowest(from.number() + 1), true).keySet().iterator();
        List<Entry<E>> batch = new ArrayList<>();
        int ofWholeCommands = 0;
        Stamp stamp = stamps.hasNext() ? stamps.next() : null;
        while (stamp != null && (batch.size() > ofWholeCommands || (steps == 1 && step.hasRoom()))) {
            E value;
            try {
                value = Objects.requireNonNull(entries.get(stamp));
            } catch (IllegalStateException unreadable) {
                if (ofWholeCommands == 0) {
                    throw cannotSend(stamp, unreadable);
                }
                break;
            }
            Stamp next = stamps.hasNext() ? stamps.next() : null;
            boolean endsCommand = next == null || next.command() != stamp.command();
            batch.add(new Entry<>(stamp.position(), Instant.ofEpochMilli(stamp.time()), value, endsCommand));
            count(stamp);
            if (endsCommand) {
                ofWholeCommands = batch.size();
            }
            stamp = next;
        }
        return new Batch<>(from, batch.subList(0, ofWholeCommands));
    }

    private void count(Stamp stamp) {
        if (!step.hasRoom()) {
            step = new Step();
            steps++;
        }
        step.count(stamp);
    }

    /** The number of steps that the batch has begun; at least one. */
    int steps() {
        return steps;
    }

    /** Leaves out the map's own message, which advises to overwrite or remove the entry. */
    private IllegalStateException cannotSend(Stamp stamp, IllegalStateException unreadable) {
        return new IllegalStateException(
                "Entry " + stamp.number() + " of the journal '" + journal + "' cannot be read, so all later ones wait."
                        + " Deploy a build whose constructors accept it.",
                Objects.requireNonNullElse(unreadable.getCause(), unreadable));
    }
}
