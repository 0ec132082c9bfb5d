package io.raftify.replication.journal;

import io.raftify.internal.DaemonThreads;
import io.raftify.replication.journal.Journal.MismatchException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.core.NestedExceptionUtils;

/** Finds out whether a receiver can continue with the entries of a restored journal. Thread-safe. */
@NullMarked
final class ResumeCheck {

    private final String name;
    private final JournalSender<?> sender;
    private final Executor thread =
            DaemonThreads.named("raftify-journal-check").forApplicationCode().onDemand(1);

    /** Requests share an unfinished comparison, so that a receiver which hangs holds only one thread. */
    private CompletableFuture<@Nullable String> latest = CompletableFuture.completedFuture(null);

    /** @param name of the journal's bean */
    ResumeCheck(String name, JournalSender<?> sender) {
        this.name = name;
        this.sender = sender;
    }

    /** Completes within the timeout, with the cause and the action, or with null if the receiver can continue. */
    synchronized CompletableFuture<@Nullable String> objection(Duration timeout) {
        if (latest.isDone()) {
            latest = CompletableFuture.supplyAsync(this::compare, thread);
        }
        return latest.copy()
                .completeOnTimeout(
                        unknown("it has not answered within " + timeout.toSeconds() + " s"),
                        timeout.toNanos(),
                        TimeUnit.NANOSECONDS);
    }

    private @Nullable String compare() {
        try {
            sender.requireMatch();
            return null;
        } catch (MismatchException mismatch) {
            return mismatch.getMessage();
        } catch (Exception failed) {
            return unknown(NestedExceptionUtils.getMostSpecificCause(failed).toString());
        }
    }

    private String unknown(String cause) {
        return "The position of the receiver of the journal '" + name + "' cannot be compared (" + cause
                + "), so it may have newer entries. Repair the receiver, and try again.";
    }
}
