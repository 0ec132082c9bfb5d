package io.raftify.coordination;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.LibraryBean;
import io.raftify.annotation.ReadConsistency;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The replicated lock queues. All operations share one command, so a release is never held back once a lock was acquired. The
 * operations and limits are part of the log format.
 */
@LibraryBean
class LockTable {

    static final int MAX_TICKETS = 10_000;
    static final int MAX_WAITERS = 1_000;

    // A status is one of these, or the holder's token, which is positive.
    static final long WAITING = 0;
    static final long ABSENT = -1;
    static final long TABLE_FULL = -2;
    static final long QUEUE_FULL = -3;

    /** A restore raises the term to the time in milliseconds, and no cluster appends this many entries in a millisecond. */
    private static final long TOKENS_PER_TERM = 1_000_000;

    enum Operation {
        TRY,
        ENQUEUE,
        RENEW,
        RELEASE,
        EXPIRE
    }

    /** An operation on the tickets of some owners. An owner id is used for only one ticket. */
    record Change(Operation operation, List<String> owners, String name, long ttlMillis, long renewedUpTo) {

        static Change acquire(String owner, String name, long ttlMillis, boolean wait) {
            return new Change(wait ? Operation.ENQUEUE : Operation.TRY, List.of(owner), name, ttlMillis, 0);
        }

        /** Never shortens a lease, because its holder may not learn the outcome. */
        static Change renew(List<String> owners, long minTtlMillis) {
            return new Change(Operation.RENEW, List.copyOf(owners), "", minTtlMillis, 0);
        }

        static Change release(List<String> owners) {
            return new Change(Operation.RELEASE, List.copyOf(owners), "", 0, 0);
        }

        /** Skips tickets that were renewed after the given log index. */
        static Change expire(List<String> owners, long renewedUpTo) {
            return new Change(Operation.EXPIRE, List.copyOf(owners), "", 0, renewedUpTo);
        }
    }

    /** The status of each owner (before a removal), and the tokens of the waiters that a lock passed to, by owner. */
    record Reply(List<Long> statuses, Map<String, Long> grants) {}

    /** A place in a queue. {@code renewal} is the log index of the last renewal. */
    record Ticket(String owner, String name, String member, long ttlMillis, long renewal, long token, long grantedAt) {

        Ticket renewed(long index, long minTtlMillis) {
            return new Ticket(owner, name, member, Math.max(ttlMillis, minTtlMillis), index, token, grantedAt);
        }

        Ticket granted(long newToken, Instant time) {
            return new Ticket(owner, name, member, ttlMillis, renewal, newToken, time.toEpochMilli());
        }
    }

    record Holder(Ticket ticket, int waiters) {}

    /** Wakes local callers. Runs on the apply thread, so it must neither block nor throw. */
    interface Listener {
        void statusChanged(String owner, long status);
    }

    @ReplicatedState
    private final Map<String, Ticket> tickets = new TreeMap<>();

    /** Owners by lock name. The first one holds the lock. */
    @ReplicatedState
    private final Map<String, List<String>> queues = new TreeMap<>();

    @ReplicatedState
    private long lastToken;

    private final Listener listener;

    LockTable(Listener listener) {
        this.listener = listener;
    }

    @ReplicatedCommand(value = "raftify.locks.apply", atomic = false)
    public Reply apply(Change change, @Nullable CommandContext context) {
        Objects.requireNonNull(context);
        List<Long> statuses = new ArrayList<>();
        List<String> vacated = new ArrayList<>();
        for (String owner : change.owners()) {
            statuses.add(
                    switch (change.operation()) {
                        case TRY, ENQUEUE -> add(owner, change, context);
                        case RENEW -> renew(owner, change.ttlMillis(), context);
                        case RELEASE -> remove(owner, Long.MAX_VALUE, vacated);
                        case EXPIRE -> remove(owner, change.renewedUpTo(), vacated);
                    });
        }
        Map<String, Long> grants = new TreeMap<>();
        for (String name : vacated) {
            List<String> queue = queues.get(name);
            if (queue != null) {
                Ticket next = grant(first(queue), context);
                listener.statusChanged(next.owner(), next.token());
                grants.put(next.owner(), next.token());
            }
        }
        return new Reply(statuses, grants);
    }

    @ReplicatedQuery(ReadConsistency.LOCAL)
    public List<Ticket> tickets() {
        return List.copyOf(tickets.values());
    }

    @ReplicatedQuery
    public List<Holder> holders() {
        return queues.values().stream()
                .map(queue -> new Holder(first(queue), queue.size() - 1))
                .toList();
    }

    /** A linearizable read that a client need not wait for. */
    @ReplicatedQuery
    public CompletableFuture<Boolean> read() {
        return CompletableFuture.completedFuture(true);
    }

    private long add(String owner, Change change, CommandContext context) {
        int ahead = queues.getOrDefault(change.name(), List.of()).size();
        if (ahead > 0 && change.operation() == Operation.TRY) {
            return ABSENT;
        }
        if (ahead > MAX_WAITERS) {
            return QUEUE_FULL;
        }
        if (tickets.size() >= MAX_TICKETS) {
            return TABLE_FULL;
        }
        queues.computeIfAbsent(change.name(), name -> new ArrayList<>()).add(owner);
        Ticket ticket =
                new Ticket(owner, change.name(), context.proposer(), change.ttlMillis(), context.index(), WAITING, 0);
        if (ahead == 0) {
            return grant(ticket, context).token();
        }
        tickets.put(owner, ticket);
        return WAITING;
    }

    private long renew(String owner, long minTtlMillis, CommandContext context) {
        Ticket ticket = tickets.get(owner);
        if (ticket == null) {
            return ABSENT;
        }
        tickets.put(owner, ticket.renewed(context.index(), minTtlMillis));
        return ticket.token();
    }

    private long remove(String owner, long renewedUpTo, List<String> vacated) {
        Ticket ticket = tickets.get(owner);
        if (ticket == null) {
            return ABSENT;
        }
        if (ticket.renewal() <= renewedUpTo) {
            tickets.remove(owner);
            List<String> queue = Objects.requireNonNull(queues.get(ticket.name()));
            queue.remove(owner);
            if (queue.isEmpty()) {
                queues.remove(ticket.name());
            } else if (ticket.token() != WAITING) {
                vacated.add(ticket.name());
            }
            listener.statusChanged(owner, ABSENT);
        }
        return ticket.token();
    }

    private Ticket grant(Ticket ticket, CommandContext context) {
        // The index keeps tokens growing if the module is removed, which deletes the counter, and added again.
        long floor = Math.addExact(Math.multiplyExact(context.term(), TOKENS_PER_TERM), context.index());
        lastToken = Math.max(lastToken + 1, floor);
        Ticket granted = ticket.granted(lastToken, context.time());
        tickets.put(granted.owner(), granted);
        return granted;
    }

    private Ticket first(List<String> queue) {
        return Objects.requireNonNull(tickets.get(queue.get(0)));
    }
}
