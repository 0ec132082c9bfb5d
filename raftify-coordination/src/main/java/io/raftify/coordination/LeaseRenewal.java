package io.raftify.coordination;

import io.raftify.coordination.LockTable.Change;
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
    private final Function<Change, List<Long>> cluster;

    /** @param cluster applies a change, and returns the statuses */
    LeaseRenewal(Claims claims, Function<Change, List<Long>> cluster) {
        this.claims = claims;
        this.cluster = cluster;
    }

    void run() {
        claims.stream().filter(Claim::obsolete).forEach(claims::remove);
        List<Claim> due = claims.stream().filter(Claim::needsRenewal).toList();
        for (int from = 0; from < due.size(); from += LockClient.BATCH) {
            renew(due.subList(from, Math.min(from + LockClient.BATCH, due.size())), 0);
        }
        releaseEnded();
    }

    void renew(List<Claim> batch, long minTtlMillis) {
        long sentAt = System.nanoTime();
        Optional<List<Long>> statuses = send(Change.renew(owners(batch), minTtlMillis));
        for (int i = 0; i < batch.size(); i++) {
            // WAITING changes nothing in a claim, whether or not it holds the lock.
            long status = statuses.isPresent() ? statuses.get().get(i) : LockTable.WAITING;
            batch.get(i).renewed(sentAt, minTtlMillis, status);
        }
    }

    /** Releases one batch, and returns whether there may be more. */
    boolean releaseEnded() {
        List<Claim> ended = claims.stream()
                .filter(Claim::needsRelease)
                .limit(LockClient.BATCH)
                .toList();
        if (!ended.isEmpty()) {
            var unused = send(Change.release(owners(ended)));
            ended.forEach(claims::remove);
        }
        return ended.size() == LockClient.BATCH;
    }

    /** Waiting for the results of all batches takes at most an eighth of the shortest lease. */
    private Optional<List<Long>> send(Change change) {
        long shortest = claims.stream().mapToLong(Claim::ttlNanos).min().orElse(Long.MAX_VALUE);
        long patience = Math.min(shortest / 8, MAX_PATIENCE_NANOS) / (1 + claims.size() / LockClient.BATCH);
        return ProposalOptions.withPriority(Duration.ofNanos(patience), () -> cluster.apply(change));
    }

    private static List<String> owners(List<Claim> batch) {
        return batch.stream().map(Claim::owner).toList();
    }
}
