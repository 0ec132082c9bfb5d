package io.raftify.coordination;

import io.raftify.coordination.ValueTable.Operation;
import io.raftify.coordination.ValueTable.Result;
import io.raftify.node.OutcomeUnknownException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One hold of a ShedLock lock, from its acquisition to its release. Each method makes one attempt and is safe to repeat. Used by one
 * thread at a time.
 *
 * <p>Every write swaps a random token of this claim, so it cannot affect another holder. A write with an unknown outcome may still be
 * applied later. The next write therefore changes the token, which makes the late one fail.
 */
final class ShedLockClaim {

    /** A client can resolve an outcome only for a few minutes, after which the members no longer accept the call. */
    private static final int MAX_UNRESOLVED_RELEASES = 20;

    private final Values values;
    private final String name;

    /** The tokens that the lock may have while this claim holds it. */
    private final Set<String> tokens = new HashSet<>();

    private String token;
    private boolean writeInDoubt;
    private @Nullable OutcomeUnknownException acquisitionInDoubt;
    private int unresolvedReleases;
    private Duration longestHold;
    private volatile Period confirmed;

    /** A duration that starts when this object is created. */
    record Period(long startNanos, Duration length) {

        Period(Duration length) {
            this(System.nanoTime(), length);
        }

        boolean isOver() {
            return System.nanoTime() - startNanos >= TimeUnit.NANOSECONDS.convert(length);
        }
    }

    ShedLockClaim(Values values, String name, Duration atMost) {
        this.values = values;
        this.name = name;
        this.token = newToken();
        this.longestHold = atMost;
        this.confirmed = new Period(atMost);
    }

    String printableName() {
        return Arguments.printable(name);
    }

    /** Whether the last confirmed acquisition or extension may have run out. Callable from any thread. */
    boolean mayHaveExpired() {
        return confirmed.isOver();
    }

    /** No write of this claim holds the lock for longer. */
    Duration longestHold() {
        return longestHold;
    }

    /** Not to be repeated: after an unknown outcome, release the claim. */
    boolean acquire() {
        try {
            return values.write(Operation.SWAP, name, null, token, millis(longestHold))
                    .written();
        } catch (OutcomeUnknownException unknown) {
            acquisitionInDoubt = unknown;
            throw unknown;
        }
    }

    /** Returns false if the lock was lost. */
    boolean extend(Duration atMost) {
        Period period = new Period(atMost);
        if (atMost.compareTo(longestHold) > 0) {
            longestHold = atMost;
        }
        boolean extended = swap(Operation.SWAP, writeInDoubt ? newToken() : token, atMost);
        if (extended) {
            confirmed = period;
        }
        return extended;
    }

    /** Keeps the lock until {@code atLeast} after the last acquisition or extension, under a token that nobody can extend. */
    void release(Duration atLeast) {
        OutcomeUnknownException unresolved = resolveAcquisition();
        swap(
                Operation.SWAP_BACKDATED,
                atLeast.isZero() ? null : UUID.randomUUID().toString(),
                atLeast);
        if (unresolved != null && ++unresolvedReleases < MAX_UNRESOLVED_RELEASES) {
            throw unresolved;
        }
    }

    /** An acquisition expects no token, so only resolving it keeps it from being applied after the release. */
    private @Nullable OutcomeUnknownException resolveAcquisition() {
        try {
            if (acquisitionInDoubt != null) {
                acquisitionInDoubt.resolve();
            }
        } catch (OutcomeUnknownException stillUnknown) {
            return stillUnknown;
        } catch (Exception notAcquired) {
            // That is an outcome too.
        }
        acquisitionInDoubt = null;
        return null;
    }

    private boolean swap(Operation operation, @Nullable String next, Duration ttl) {
        while (true) {
            Result result;
            try {
                result = values.write(operation, name, token, next, millis(ttl));
            } catch (OutcomeUnknownException unknown) {
                writeInDoubt = true;
                throw unknown;
            }
            String found = result.written() ? next : result.found();
            boolean own = found != null && !found.equals(token) && tokens.contains(found);
            if (found != null && own) {
                token = found;
            }
            if (result.written()) {
                tokens.retainAll(Set.of(token));
                writeInDoubt = false;
                return true;
            }
            if (!own) {
                return false;
            }
        }
    }

    private String newToken() {
        String created = UUID.randomUUID().toString();
        tokens.add(created);
        return created;
    }

    private static long millis(Duration duration) {
        return TimeUnit.MILLISECONDS.convert(duration);
    }
}
