package io.raftify.replication.events;

import io.raftify.replication.deploy.Exposure;
import io.raftify.replication.deploy.RunningCommand;
import io.raftify.replication.isolation.StateExits;
import java.util.List;

/** Keeps the events of a command from the listeners until they may leave the member. Thread-safe. */
public final class HeldEvents {

    private record Held(long index, List<Object> events) {}

    private final AfterApply target;
    private final StateExits exits;
    private final Exposure exposure;
    private final Backlog<Held> held = new Backlog<>(Held::events);
    private final EventHashes hashes = new EventHashes();
    private int events;

    public HeldEvents(AfterApply target, StateExits exits, Exposure exposure) {
        this.target = target;
        this.exits = exits;
        this.exposure = exposure;
    }

    public int hash(List<Object> published) {
        return hashes.of(published);
    }

    /** Called on the apply thread, before the next command. */
    public synchronized void applied(long index, List<Object> published, RunningCommand.Events fate) {
        release();
        // Without peers, the events of a command that is not confirmed are delivered too.
        boolean delivers = fate == RunningCommand.Events.DELIVER
                && (published.isEmpty() || !exposure.mayExpose(index) || exposure.release(index));
        if (delivers && held.isEmpty()) {
            target.applied(index, published);
        } else if ((fate == RunningCommand.Events.DROP && !published.isEmpty())
                || events + published.size() > EventQueue.CAPACITY) {
            skipped();
        } else {
            Held last = held.peekLast();
            if (last != null && last.events.isEmpty()) {
                held.removeLast();
            }
            held.addAll(
                    List.of(new Held(index, published.stream().map(exits::event).toList())));
            events += published.size();
            target.waiters().stateChanged();
        }
    }

    /** Passes on what may leave the member. Returns whether events still wait. */
    public synchronized boolean release() {
        while (!held.isEmpty()) {
            Held next = held.peekFirst();
            if (next == null) {
                clear();
                target.skipped();
            } else if (mayLeave(next)) {
                held.removeFirst();
                events -= next.events.size();
                target.applied(next.index, next.events);
            } else {
                break;
            }
        }
        return events > 0;
    }

    private boolean mayLeave(Held command) {
        return command.events.isEmpty() ? exposure.mayExpose(command.index) : exposure.release(command.index);
    }

    /** The state is about to be replaced, so nothing will confirm the events that wait. */
    public synchronized void discard() {
        release();
        clear();
    }

    private void clear() {
        held.clear();
        events = 0;
    }

    /** Listeners get a {@code Resync} in place of the events that wait. */
    public synchronized void restored() {
        discard();
        target.restored();
    }

    /** As {@link #restored}, but keeps the streams of clients open, because it can happen many times a second. */
    public synchronized void skipped() {
        discard();
        target.skipped();
    }
}
