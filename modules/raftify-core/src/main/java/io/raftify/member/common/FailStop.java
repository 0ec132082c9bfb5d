package io.raftify.member.common;

import io.raftify.storage.MemberStore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Whether this member may still say anything to the others, and why not: one that has failed stops for good.
 *
 * <p>Guards G2 and G3. The engine can answer "success" for entries that were never written, when a duplicate arrives
 * while a write fails, and it only logs when term or vote cannot be stored. The store raises its flag before such a
 * failure becomes visible to the engine; every answer and every request asks here just before it leaves. The question is
 * asked of the store itself and not of a copy, so there is no moment between the failure and its being known here.
 */
public class FailStop {

    private record Failure(String reason, String redacted) {}

    private final AtomicReference<@Nullable Failure> failure = new AtomicReference<>();
    private volatile @Nullable MemberStore store;
    private volatile boolean open;
    private volatile boolean awaitsSnapshot;

    /** Whether the state machine holds a state that a repair discarded. Applying a command to it is a failure. */
    public boolean awaitsSnapshot() {
        return awaitsSnapshot;
    }

    public void awaitsSnapshot(boolean awaits) {
        awaitsSnapshot = awaits;
    }

    public void watch(MemberStore store) {
        this.store = store;
    }

    /** From now on calls may come and go, until {@link #end()} or a failure. */
    public void begin() {
        open = true;
    }

    public void end() {
        open = false;
    }

    /** Why nothing may be said, as a clause; null if it may. */
    public @Nullable String refusal() {
        String reason = reason();
        if (reason != null) {
            return "this member stopped taking part: " + reason.replaceFirst("\\.$", "");
        }
        return open ? null : "this member is not running";
    }

    /** Why the member failed; null if it did not. */
    public @Nullable String reason() {
        return describe(Failure::reason);
    }

    /** See {@link io.raftify.seam.InternalNode#redactedFailure}. */
    public @Nullable String redactedReason() {
        return describe(Failure::redacted);
    }

    private @Nullable String describe(Function<Failure, String> text) {
        MemberStore watched = store;
        String ofStore = watched == null ? null : watched.failure();
        Failure own = failure.get();
        return ofStore != null || own == null ? ofStore : text.apply(own);
    }

    /** Ends taking part for good; the first reason stays. */
    public void fail(String reason) {
        fail(reason, reason);
    }

    /** For a reason that may quote a command's arguments, which the redacted text omits. */
    public void fail(String reason, String redacted) {
        failure.compareAndSet(null, new Failure(reason, redacted));
    }
}
