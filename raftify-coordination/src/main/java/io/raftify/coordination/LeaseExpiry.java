package io.raftify.coordination;

import io.raftify.coordination.LockTable.Change;
import io.raftify.coordination.LockTable.Ticket;
import io.raftify.node.NodeStatus;
import io.raftify.node.RaftNode;
import io.raftify.node.ReadUnavailableException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Expires tickets that are no longer renewed. Every member counts on its monotonic clock from when it first saw a renewal, so a new
 * leader does not start over, and a restart only lengthens a lease. Used by one thread.
 */
final class LeaseExpiry implements Runnable {

    private record Countdown(Ticket ticket, long deadline) {}

    private final LockTable table;
    private final RaftNode node;

    private Map<String, Countdown> countdowns = Map.of();
    private long scannedIndex;

    LeaseExpiry(LockTable table, RaftNode node) {
        this.table = table;
        this.node = node;
    }

    @Override
    public void run() {
        NodeStatus status = node.status();
        if (status.appliedIndex() != scannedIndex) {
            try {
                scan();
            } catch (ReadUnavailableException unavailable) {
                if (status.leading()) {
                    throw unavailable;
                }
                // A member that is replaying or parked reports that itself. Counting later only lengthens a lease.
                return;
            }
            scannedIndex = status.appliedIndex();
        }
        if (status.leading()) {
            expire();
        }
    }

    private void scan() {
        List<Ticket> tickets = table.tickets();
        long now = System.nanoTime(); // After the query, and so after each of these renewals was sent.
        Map<String, Countdown> current = new HashMap<>();
        for (Ticket ticket : tickets) {
            Countdown known = countdowns.get(ticket.owner());
            current.put(
                    ticket.owner(),
                    known != null && known.ticket().renewal() == ticket.renewal()
                            ? known
                            : new Countdown(ticket, now + TimeUnit.MILLISECONDS.toNanos(ticket.ttlMillis())));
        }
        countdowns = current;
    }

    private void expire() {
        long now = System.nanoTime();
        List<String> owners = new ArrayList<>();
        long renewedUpTo = 0;
        for (Countdown countdown : countdowns.values()) {
            if (now - countdown.deadline() >= 0 && owners.size() < LockClient.BATCH) {
                owners.add(countdown.ticket().owner());
                renewedUpTo = Math.max(renewedUpTo, countdown.ticket().renewal());
            }
        }
        if (!owners.isEmpty()) {
            // All tickets come from one scan, so a renewal that it missed has a higher index than any of them.
            table.apply(Change.expire(owners, renewedUpTo), null);
        }
    }
}
