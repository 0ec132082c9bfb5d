package io.raftify.member.calls;

import io.raftify.member.consensus.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Passes entries to the log in groups that grow with the load: entries wait until there are as many of them as are under way. A single one
 * is passed on at once, and so is whatever waits when the last one under way has ended. Without this, hundreds of callers, each on a
 * thread of its own, wake the engine, the disks and the followers for a few entries at a time, and spend half of all processor time on
 * that. Nagle's algorithm (RFC 896) is the same idea for small packets; neither needs a clock. Thread-safe.
 */
public final class ProposalQueue implements Calls.Leader {

    private final Calls.Leader log;
    private List<Proposal> waiting = new ArrayList<>();
    private int underWay;
    private boolean passing;
    private volatile boolean grouping = true;

    private record Proposal(ProposedEntry entry, Consumer<Outcome> ended) {}

    ProposalQueue(Calls.Leader log) {
        this.log = log;
    }

    @Override
    public void take(ProposedEntry entry, Consumer<Outcome> ended) {
        if (entry.hasPriority()) {
            log.take(entry, ended);
            return;
        }
        synchronized (this) {
            waiting.add(new Proposal(entry, ended));
        }
        passOn();
    }

    /**
     * While a long query holds the leader up, no group ends. Each new entry is then passed on at once, together with those that wait, so
     * that a successor has them from the start. One of them may be a former leader's record that the work is done. Does not block.
     */
    public void heldUpByQuery(boolean held) {
        grouping = !held;
    }

    /** In a loop on one thread at a time, since a proposal that is refused ends within the call that passes it on. */
    private void passOn() {
        for (List<Proposal> group = group(); !group.isEmpty(); group = group()) {
            try {
                group.forEach(proposal -> log.take(proposal.entry, outcome -> {
                    synchronized (this) {
                        underWay--;
                    }
                    proposal.ended.accept(outcome);
                    passOn();
                }));
            } finally {
                synchronized (this) {
                    passing = false;
                }
            }
        }
    }

    private synchronized List<Proposal> group() {
        if (passing || waiting.isEmpty() || (grouping && waiting.size() < underWay)) {
            return List.of();
        }
        passing = true;
        List<Proposal> group = waiting;
        waiting = new ArrayList<>();
        underWay += group.size();
        return group;
    }
}
