package io.raftify.coordination;

import io.raftify.coordination.LockTable.Change;
import io.raftify.coordination.LockTable.Ticket;
import io.raftify.node.NodeStatus;
import io.raftify.node.ProposalOptions;
import io.raftify.node.RaftNode;
import io.raftify.node.ReadUnavailableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Expires tickets that are no longer renewed. Every member counts on its monotonic clock from when it first saw a renewal, so a new
 * leader does not start over, and a restart only lengthens a lease. Used by one thread.
 */
final class LeaseExpiry {

    private static final Duration PATIENCE = Duration.ofSeconds(1);
    private static final long SWEEP_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private record Countdown(Ticket ticket, long deadline) {}

    private final LockTable table;
    private final Claims claims;
    private final RaftNode node;

    private Map<String, Countdown> countdowns = Map.of();
    private long scannedIndex;
    private Set<String> orphans = Set.of();
    private long sweptAt = System.nanoTime();
    private volatile int tickets;

    LeaseExpiry(LockTable table, Claims claims, RaftNode node) {
        this.claims = claims;
        this.table = table;
        this.node = node;
    }

    void run() {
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
        releaseOrphans();
        if (status.leading()) {
            expire();
        }
    }

    /** The number of tickets at the last scan. Callable from any thread. */
    int tickets() {
        return tickets;
    }

    /**
     * A request whose caller has given up can enter the log after its release. A ticket must be an orphan twice, because a follower also
     * sees released tickets until the next heartbeat.
     */
    private void releaseOrphans() {
        if (System.nanoTime() - sweptAt < SWEEP_INTERVAL_NANOS) {
            return;
        }
        sweptAt = System.nanoTime();
        Set<String> current = new HashSet<>();
        for (Countdown countdown : countdowns.values()) {
            Ticket ticket = countdown.ticket();
            if (!claims.isOrphan(ticket.owner())) {
                continue;
            }
            if (orphans.contains(ticket.owner())) {
                claims.releaseLater(new Claim(ticket.owner(), ticket.name(), ticket.ttlMillis()));
            } else {
                current.add(ticket.owner());
            }
        }
        orphans = current;
    }

    private void scan() {
        List<Ticket> scanned = table.tickets();
        long now = System.nanoTime(); // After the query, and so after each of these renewals was sent.
        Map<String, Countdown> current = new HashMap<>();
        for (Ticket ticket : scanned) {
            Countdown known = countdowns.get(ticket.owner());
            current.put(
                    ticket.owner(),
                    known != null && known.ticket().renewal() == ticket.renewal()
                            ? known
                            : new Countdown(ticket, now + TimeUnit.MILLISECONDS.toNanos(ticket.ttlMillis())));
        }
        countdowns = current;
        tickets = current.size();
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
            Change expiry = Change.expire(owners, renewedUpTo);
            var unused = ProposalOptions.withPriority(PATIENCE, () -> table.apply(expiry, null));
        }
    }
}
