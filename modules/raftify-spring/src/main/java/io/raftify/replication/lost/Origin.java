package io.raftify.replication.lost;

import java.util.Collection;
import java.util.function.Supplier;

/**
 * The call that returned a copy, or that passed an object to a command.
 *
 * @param bean the name of the called bean
 * @param asynchronous whether the copy arrives in a future or a publisher, and so on any thread
 */
record Origin(String bean, Place place, Thread thread, boolean asynchronous) {

    /** Whether the current thread can have received the copy. */
    boolean includesCurrentThread() {
        return asynchronous || thread.equals(Thread.currentThread());
    }

    /** Whether the current thread still does the work that received the copy. A thread of a pool moves on to other requests. */
    boolean includesCurrentWork() {
        return asynchronous || place.callers().areIn(Thread.currentThread().getStackTrace());
    }

    /** Whether another thread runs code that can still save the copy. */
    boolean isInProgress(Supplier<Collection<StackTraceElement[]>> otherStacks) {
        Callers callers = place.callers();
        return (!thread.equals(Thread.currentThread()) && callers.areIn(thread.getStackTrace()))
                || otherStacks.get().stream().anyMatch(callers::haveLambdaIn);
    }
}
