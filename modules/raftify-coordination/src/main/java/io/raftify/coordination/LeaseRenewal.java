package io.raftify.coordination;

import io.raftify.coordination.LockTable.Change;
import io.raftify.coordination.LockTable.Operation;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.ProposalOptions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Renews the claims of this process, and releases those that have ended. Its commands have priority over those of the application.
 *
 * <p>A renewal counts once it is committed, even if no member has applied it. Its claim is still alive then, so no leader has proposed the
 * expiry of the previous renewal yet. That expiry can only follow it in the log, and is skipped there.
 */
final class LeaseRenewal {

    private static final long MAX_PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Claims claims;
    private final Origin origin;
    private final Function<Change, List<Long>> cluster;

    /** @param cluster applies a change, and returns the statuses */
    LeaseRenewal(Claims claims, Origin origin, Function<Change, List<Long>> cluster) {
        this.claims = claims;
        this.origin = origin;
        this.cluster = cluster;
    }

    void renewDue() {
        claims.stream().filter(Claim::obsolete).forEach(claims::remove);
        List<Claim> due = claims.stream().filter(Claim::needsRenewal).toList();
        for (int from = 0; from < due.size(); from += LockClient.BATCH) {
            renew(due.subList(from, Math.min(from + LockClient.BATCH, due.size())), 0);
        }
    }

    void renew(List<Claim> batch, long minTtlMillis) {
        long sentAt = System.nanoTime();
        List<String> owners = owners(batch);
        Optional<List<Long>> statuses = origin.client()
                ? Optional.of(renewThroughMember(owners, minTtlMillis))
                : send(Change.renew(owners, minTtlMillis));
        for (int i = 0; i < batch.size(); i++) {
            // WAITING changes nothing in a claim, whether or not it holds the lock.
            long status = statuses.isPresent() ? statuses.get().get(i) : LockTable.WAITING;
            batch.get(i).renewed(sentAt, minTtlMillis, status);
        }
    }

    /** The timeout is short enough for the connection to skip a frozen member before the shortest lease ends. */
    private List<Long> renewThroughMember(List<String> owners, long minTtlMillis) {
        Duration timeout = Duration.ofNanos(Math.max(shortestTtlNanos() / 2, MAX_PATIENCE_NANOS));
        // The member takes the patience from a component that renewals do not use.
        Change renewal =
                new Change(Operation.RENEW, owners, "", minTtlMillis, patience().toMillis());
        return ProposalOptions.withDeadline(timeout, timeout, () -> cluster.apply(renewal));
    }

    static Duration patienceOf(Change renewalOfClient) {
        long nanos = TimeUnit.MILLISECONDS.toNanos(renewalOfClient.renewedUpTo());
        return Duration.ofNanos(Math.max(0, Math.min(nanos, MAX_PATIENCE_NANOS)));
    }

    /** Releases one batch, and returns whether there may be more. */
    boolean releaseEnded() {
        List<Claim> ended = claims.stream()
                .filter(Claim::needsRelease)
                .limit(LockClient.BATCH)
                .toList();
        if (ended.isEmpty()) {
            return false;
        }
        var unused = send(Change.release(owners(ended)));
        boolean more = ended.size() == LockClient.BATCH;
        for (Claim claim : ended) {
            OutcomeUnknownException request = claim.nextResolution();
            if (request == null) {
                claims.remove(claim);
            } else {
                resolve(request);
                claim.resolved();
                more = true; // It is released again, now that its request can no longer follow.
            }
        }
        return more;
    }

    private static void resolve(OutcomeUnknownException request) {
        try {
            request.resolve();
        } catch (OutcomeUnknownException stillUnknown) {
            throw stillUnknown;
        } catch (Exception notApplied) {
            // That is an outcome too.
        }
    }

    private Optional<List<Long>> send(Change change) {
        return ProposalOptions.withPriority(patience(), () -> cluster.apply(change));
    }

    /** Waiting for the results of all batches takes at most an eighth of the shortest lease. */
    private Duration patience() {
        long total = Math.min(shortestTtlNanos() / 8, MAX_PATIENCE_NANOS);
        return Duration.ofNanos(total / (1 + claims.size() / LockClient.BATCH));
    }

    private long shortestTtlNanos() {
        return claims.stream().mapToLong(Claim::ttlNanos).min().orElse(Long.MAX_VALUE);
    }

    private static List<String> owners(List<Claim> batch) {
        return batch.stream().map(Claim::owner).toList();
    }
}
