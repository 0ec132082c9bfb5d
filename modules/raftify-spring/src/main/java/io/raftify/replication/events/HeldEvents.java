package io.raftify.replication.events;

import io.raftify.replication.divergence.Verification;
import io.raftify.replication.isolation.StateExits;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** Keeps the events of a command that another build decided from the listeners until its effect is verified. Thread-safe. */
public final class HeldEvents {

    private record Held(long index, List<Object> events) {}

    private final AfterApply target;
    private final StateExits exits;
    private final Verification verification;
    private final Deque<Held> held = new ArrayDeque<>();
    private int events;

    public HeldEvents(AfterApply target, StateExits exits, Verification verification) {
        this.target = target;
        this.exits = exits;
        this.verification = verification;
    }

    /** Called on the apply thread, before the next command. */
    public synchronized void applied(long index, List<Object> published, boolean inDoubt) {
        release();
        if (!inDoubt && held.isEmpty()) {
            target.applied(index, published);
        } else if (events + published.size() > EventQueue.CAPACITY) {
            skipped();
        } else {
            if (!held.isEmpty() && held.getLast().events.isEmpty()) {
                held.removeLast();
            }
            held.add(new Held(index, published.stream().map(exits::event).toList()));
            events += published.size();
            target.waiters().stateChanged();
        }
    }

    /** Passes on what has been verified. Returns whether events still wait. */
    public synchronized boolean release() {
        while (!held.isEmpty()
                && (!verification.hasForeignDoubt() || held.element().index <= verification.verifiedThrough())) {
            Held next = held.remove();
            events -= next.events.size();
            target.applied(next.index, next.events);
        }
        return events > 0;
    }

    /** The state is about to be replaced, which ends the doubt without verifying anything. */
    public synchronized void discard() {
        release();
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
