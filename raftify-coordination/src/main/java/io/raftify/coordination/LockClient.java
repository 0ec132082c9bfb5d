package io.raftify.coordination;

import io.raftify.coordination.LockTable.Change;
import io.raftify.coordination.LockTable.Reply;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.OverloadedException;
import io.raftify.node.RaftException;
import io.raftify.node.RaftNode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Acquires, renews and releases the locks of this process. */
final class LockClient implements AutoCloseable {

    static final Duration MIN_TTL = Duration.ofSeconds(1);
    static final Duration MAX_TTL = Duration.ofDays(1);

    /** Tickets per command. */
    static final int BATCH = 500;

    private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(1);
    private static final Logger log = LoggerFactory.getLogger(LockClient.class);

    private final LockTable table;
    private final Claims claims;
    private final RaftNode node;

    LockClient(LockTable table, Claims claims, RaftNode node) {
        this.table = table;
        this.claims = claims;
        this.node = node;
    }

    static boolean supports(Duration ttl) {
        return ttl.compareTo(MIN_TTL) >= 0 && ttl.compareTo(MAX_TTL) <= 0;
    }

    Optional<HeldLease> acquire(String name, Duration ttl, Duration wait) throws InterruptedException {
        Arguments.name("lock name", name);
        if (!supports(ttl)) {
            throw new IllegalArgumentException("Lock '" + Arguments.printable(name) + "' cannot have a lease of " + ttl
                    + ". Use one second to one day; it is renewed automatically.");
        }
        long start = System.nanoTime();
        long total = Math.max(0, TimeUnit.NANOSECONDS.convert(wait));
        do {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            Claim claim = claims.create(name, ttl.toMillis());
            boolean held = false;
            try {
                held = submit(claim, ttl, total > 0) && claim.awaitGrant(total - (System.nanoTime() - start));
            } finally {
                if (!held) {
                    release(claim);
                }
            }
            if (held) {
                return Optional.of(new HeldLease(claim));
            }
            // A waiter whose lease has run out joins the end of the queue again.
        } while (System.nanoTime() - start < total);
        return Optional.empty();
    }

    /** Returns whether the claim got a ticket. */
    private boolean submit(Claim claim, Duration ttl, boolean wait) throws InterruptedException {
        long status;
        try {
            status = send(Change.acquire(claim.owner(), claim.name(), ttl.toMillis(), wait))
                    .get(0);
        } catch (RuntimeException failure) {
            if (failure instanceof OutcomeUnknownException) {
                claims.releaseLater(claim);
            } else {
                claims.remove(claim);
            }
            if (Thread.interrupted()) {
                InterruptedException interrupted = new InterruptedException();
                interrupted.initCause(failure);
                throw interrupted;
            }
            throw failure;
        }
        if (status >= LockTable.WAITING) {
            claim.update(status);
            claim.markSubmitted();
            return true;
        }
        claims.remove(claim);
        if (status == LockTable.ABSENT) {
            return false;
        }
        throw new OverloadedException("Lock '" + Arguments.printable(claim.name()) + "' was not acquired: "
                + (status == LockTable.QUEUE_FULL
                        ? "it already has " + LockTable.MAX_WAITERS + " waiters"
                        : "the cluster already has " + LockTable.MAX_TICKETS + " lock holders and waiters")
                + ". Retry later, and look for unclosed leases with 'raftify locks'.");
    }

    /** Returns false if the ticket had been lost. That case does not block, since the member is probably partitioned. */
    private boolean release(Claim claim) {
        if (!claim.alive() || !claims.remove(claim)) {
            return false;
        }
        claim.end();
        try {
            return Interrupts.deferring(() -> releaseTicket(claim.owner()));
        } catch (RuntimeException failure) {
            log.debug("Lock '{}' will be released in the background", Arguments.printable(claim.name()), failure);
            claims.releaseLater(claim);
            return true;
        }
    }

    /** Returns whether the ticket existed. */
    boolean releaseTicket(String owner) {
        return send(Change.release(List.of(owner))).get(0) != LockTable.ABSENT;
    }

    /** Renews the claims that are due, and releases those that have ended. */
    void maintain() {
        claims.stream().filter(Claim::obsolete).forEach(claims::remove);
        List<Claim> due = claims.stream().filter(Claim::needsRenewal).toList();
        for (int from = 0; from < due.size(); from += BATCH) {
            renew(due.subList(from, Math.min(from + BATCH, due.size())), 0);
        }
        releaseEnded();
    }

    /** Releases one batch, and returns whether there may be more. */
    private boolean releaseEnded() {
        List<Claim> ended =
                claims.stream().filter(Claim::needsRelease).limit(BATCH).toList();
        if (!ended.isEmpty()) {
            send(Change.release(owners(ended)));
            ended.forEach(claims::remove);
        }
        return ended.size() == BATCH;
    }

    /** Runs before the member stops. A ticket that is left in a queue would block the lock for its whole lease. */
    @Override
    public void close() {
        claims.stopWaiting();
        try {
            boolean more = true;
            while (more) {
                more = releaseEnded();
            }
        } catch (RaftException failure) {
            log.warn(
                    "Some lock requests were not withdrawn at shutdown, and end with their leases: {}",
                    failure.getMessage());
        }
    }

    private void renew(List<Claim> batch, long minTtlMillis) {
        long sentAt = System.nanoTime();
        List<Long> statuses = send(Change.renew(owners(batch), minTtlMillis));
        for (int i = 0; i < batch.size(); i++) {
            batch.get(i).renewed(sentAt, minTtlMillis, statuses.get(i));
        }
    }

    private static List<String> owners(List<Claim> batch) {
        return batch.stream().map(Claim::owner).toList();
    }

    private List<Long> send(Change change) {
        Reply reply = table.apply(change, null);
        // A follower would apply the entry only after the next heartbeat.
        reply.grants().forEach(claims::statusChanged);
        if (!reply.grants().keySet().stream().allMatch(claims::contains)) {
            // A read sends the commit index to the followers now. If it fails, the next heartbeat does.
            CompletableFuture<Long> unused = node.readIndex(FLUSH_TIMEOUT);
        }
        return reply.statuses();
    }

    final class HeldLease implements Lease {

        private final Claim claim;
        private final AtomicBoolean closed = new AtomicBoolean();

        private HeldLease(Claim claim) {
            this.claim = claim;
        }

        @Override
        public long token() {
            return claim.token();
        }

        @Override
        public boolean valid() {
            return claim.alive();
        }

        /** Renews the lease now, and returns whether it is still valid. */
        boolean extend(Duration minTtl) {
            if (valid()) {
                renew(List.of(claim), minTtl.toMillis());
            }
            return valid();
        }

        /** Returns false if the lock had been lost. */
        boolean unlock() {
            return closed.getAndSet(true) || release(claim);
        }

        @Override
        public void close() {
            if (!unlock()) {
                log.warn(
                        "Lock '{}' (token {}) was lost before it was closed: its lease ran out, or an operator released it."
                                + " Another holder may have run at the same time",
                        Arguments.printable(claim.name()),
                        token());
            }
        }

        @Override
        public String toString() {
            return "Lease[" + Arguments.printable(claim.name()) + ", token " + token() + "]";
        }
    }
}
