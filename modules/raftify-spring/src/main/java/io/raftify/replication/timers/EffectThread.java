package io.raftify.replication.timers;

import io.raftify.internal.EffectCalls;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A thread that runs effects, and can tell whether the running code has noticed an interrupt. A method that returns after it has noticed
 * one may have abandoned its work. Code that has not, such as a read from a socket, ran as if there had been none.
 */
final class EffectThread extends Thread {

    static final String NAME = "raftify-effect";

    /** These restore an interrupt only after a wait that it did not end, such as {@code join()} or {@code lock()}. */
    private static final Pattern UNINTERRUPTIBLE =
            Pattern.compile("^java\\.util\\.concurrent\\.(CompletableFuture|ForkJoinTask|locks\\.)");

    /** The task whose attempt is running. Like the next field, used by this thread alone. */
    private @Nullable String task;

    private boolean noticed;

    EffectThread(Runnable work) {
        // Inheritable thread locals belong to whichever caller happened to start the thread.
        super(null, work, NAME, 0, false);
    }

    /** The task whose effect the current thread runs; null if there is none. */
    static @Nullable String currentTask() {
        return currentThread() instanceof EffectThread thread ? thread.task : null;
    }

    void begin(String runningTask) {
        task = runningTask;
        noticed = false;
        EffectCalls.mark(true);
    }

    /** Clears the interrupt status. Returns whether it was set, and was neither read nor restored since {@link #begin}. */
    boolean end() {
        task = null;
        EffectCalls.mark(false);
        return interrupted() && !noticed;
    }

    @Override
    public void interrupt() {
        if (equals(currentThread()) && !isRestoredByUninterruptibleWait()) {
            noticed = true;
        }
        super.interrupt();
    }

    private static boolean isRestoredByUninterruptibleWait() {
        return StackWalker.getInstance()
                .walk(frames -> frames.map(StackWalker.StackFrame::getClassName)
                        .dropWhile(EffectThread.class.getName()::equals)
                        .limit(1)
                        .anyMatch(UNINTERRUPTIBLE.asPredicate()));
    }

    @Override
    public boolean isInterrupted() {
        boolean interrupted = super.isInterrupted();
        if (interrupted && equals(currentThread())) {
            noticed = true;
        }
        return interrupted;
    }
}
