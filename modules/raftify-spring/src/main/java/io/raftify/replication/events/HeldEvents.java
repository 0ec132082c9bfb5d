package io.raftify.replication.events;

import io.raftify.replication.divergence.Verification;
import io.raftify.replication.isolation.StateExits;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** Keeps the events of a command that another build decided from the listeners until they and its effect are verified. Thread-safe. */
public final class HeldEvents {

    private record Held(long index, List<Object> events) {}

    private final AfterApply target;
    private final StateExits exits;
    private final Verification verification;
    private final Deque<Held> held = new ArrayDeque<>();
    private final EventHashes hashes = new EventHashes();
    private int events;
    private long resyncedThrough;

    public HeldEvents(AfterApply target, StateExits exits, Verification verification) {
        this.target = target;
        this.exits = exits;
        this.verification = verification;
    }

    public int hash(List<Object> published) {
        return hashes.of(published);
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
        // In this order, because a difference is recorded before its entry counts as compared.
        long confirmed = held.isEmpty() ? 0 : verification.eventsComparedThrough();
        long differing = verification.lastOtherEvents();
        if (differing > resyncedThrough && !held.isEmpty()) {
            held.clear();
            events = 0;
            target.skipped();
        }
        resyncedThrough = differing;
        while (!held.isEmpty() && held.element().index <= confirmed) {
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
