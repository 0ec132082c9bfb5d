package io.raftify.docs.outbox;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Holds the effects of a member at a chosen step, so that a fault hits them exactly there. */
public final class Breakpoints {

    public enum Step {
        /** The effect has read the state. */
        BEFORE_STATEMENT,
        /** PostgreSQL has committed. */
        AFTER_STATEMENT,
        /** The effect has returned, but its completion is not in the log. */
        AFTER_EFFECT
    }

    private record Breakpoint(Step step, CompletableFuture<Boolean> released) {}

    private final AtomicInteger held = new AtomicInteger();
    private volatile @Nullable Breakpoint current;

    public void set(Step step) {
        held.set(0);
        current = new Breakpoint(step, new CompletableFuture<>());
    }

    public void release() {
        Breakpoint breakpoint = current;
        current = null;
        if (breakpoint != null) {
            breakpoint.released().complete(true);
        }
    }

    /** How many effects have reached the latest breakpoint. */
    public int held() {
        return held.get();
    }

    /** Returns whether the thread was held. Like a paused process, it ignores interrupts. */
    public boolean pass(Step step) {
        Breakpoint breakpoint = current;
        if (breakpoint == null || breakpoint.step() != step) {
            return false;
        }
        held.incrementAndGet();
        return breakpoint.released().join();
    }
}
