package io.raftify.replication.journal;

import io.raftify.internal.DaemonThreads;
import io.raftify.replication.journal.Journal.MismatchException;
import io.raftify.replication.journal.Journal.Position;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.core.NestedExceptionUtils;

/**
 * Finds out whether a receiver can continue with a journal, without sending anything. A restored cluster needs that before it resumes, and
 * any cluster needs it before a journal's first entry. Thread-safe.
 */
@NullMarked
final class ReceiverComparison {

    private enum Result {
        MATCH,
        MISMATCH,
        UNKNOWN
    }

    /**
     * @param objection the cause and the action; null for a match
     * @param time from {@link System#nanoTime}
     */
    private record Verdict(Result result, @Nullable String objection, long time) {}

    private static final Duration MATCH_LIFETIME = Duration.ofSeconds(10);
    private static final Duration OBJECTION_LIFETIME = Duration.ofSeconds(1);
    private static final Duration LONGEST_PATIENCE = Duration.ofSeconds(5);
    private static final Duration PATIENCE_AFTER_MATCH = Duration.ofSeconds(1);

    private final String name;
    private final Journal<?> target;
    private final JournalSender<?> sender;
    private final Executor thread =
            DaemonThreads.named("raftify-journal-check").forApplicationCode().onDemand(1);

    /** Requests share an unfinished comparison, so that a receiver which hangs holds only one thread. */
    private CompletableFuture<@Nullable String> latest = CompletableFuture.completedFuture(null);

    private volatile long began;

    /** What counts while the journal is empty. An outage does not revoke a match. */
    private volatile Verdict verdict;

    /** @param target the journal behind its proxy */
    ReceiverComparison(String name, Journal<?> target, JournalSender<?> sender) {
        this.name = name;
        this.target = target;
        this.sender = sender;
        this.verdict = new Verdict(
                Result.UNKNOWN, unknown("it has not answered yet"), System.nanoTime() - MATCH_LIFETIME.toNanos());
    }

    /** Completes within the timeout, with the cause and the action, or with null if the receiver can continue. */
    CompletableFuture<@Nullable String> objection(Duration timeout) {
        return compareSoon()
                .copy()
                .completeOnTimeout(
                        unknown("it has not answered within " + timeout.toSeconds() + " s"),
                        timeout.toNanos(),
                        TimeUnit.NANOSECONDS);
    }

    /** Why no command may add the first entry now; null if one may, or if the journal has entries. It does not block. */
    @Nullable String objectionToFirstEntry() {
        return isEmpty() ? recentVerdict().objection() : null;
    }

    /** Null unless an empty journal is known to differ from its receiver. It does not block. */
    @Nullable String mismatchOfEmptyJournal() {
        Verdict recent = isEmpty() ? recentVerdict() : null;
        return recent != null && recent.result() == Result.MISMATCH ? recent.objection() : null;
    }

    /**
     * Compares again unless a recent comparison has matched, so that nothing outdated decides on the first entry. The patience counts from
     * the start of the comparison, so a receiver that hangs holds up only the first callers.
     */
    void awaitVerdict(Duration patience) {
        Verdict known = verdict;
        boolean matched = known.result() == Result.MATCH;
        if (!isEmpty() || (matched && !isOutdated(known))) {
            return;
        }
        CompletableFuture<@Nullable String> comparison = compareSoon();
        long longest = Math.min(patience.toNanos(), (matched ? PATIENCE_AFTER_MATCH : LONGEST_PATIENCE).toNanos());
        long left = began + longest - System.nanoTime();
        if (left > 0) {
            var unused = comparison
                    .copy()
                    .completeOnTimeout(null, left, TimeUnit.NANOSECONDS)
                    .join();
        }
    }

    private boolean isEmpty() {
        return target.last.equals(Position.START);
    }

    private Verdict recentVerdict() {
        Verdict known = verdict;
        if (isOutdated(known)) {
            var unused = compareSoon();
        }
        return known;
    }

    private static boolean isOutdated(Verdict known) {
        Duration lifetime = known.result() == Result.MATCH ? MATCH_LIFETIME : OBJECTION_LIFETIME;
        return System.nanoTime() - known.time() >= lifetime.toNanos();
    }

    private synchronized CompletableFuture<@Nullable String> compareSoon() {
        if (latest.isDone()) {
            began = System.nanoTime();
            latest = CompletableFuture.supplyAsync(this::compare, thread);
        }
        return latest;
    }

    private @Nullable String compare() {
        try {
            sender.requireMatch(this::isEmpty);
            verdict = new Verdict(Result.MATCH, null, System.nanoTime());
            return null;
        } catch (MismatchException mismatch) {
            verdict = new Verdict(Result.MISMATCH, mismatch.getMessage(), System.nanoTime());
            return mismatch.getMessage();
        } catch (Exception failed) {
            String objection =
                    unknown(NestedExceptionUtils.getMostSpecificCause(failed).toString());
            verdict = verdict.result() == Result.MATCH
                    ? new Verdict(Result.MATCH, null, System.nanoTime())
                    : new Verdict(Result.UNKNOWN, objection, System.nanoTime());
            return objection;
        }
    }

    private String unknown(String cause) {
        return "The position of the receiver of the journal '" + name + "' cannot be compared (" + cause
                + "), so it may have newer entries. Repair the receiver, and try again.";
    }
}
