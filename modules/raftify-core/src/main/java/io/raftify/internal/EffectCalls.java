package io.raftify.internal;

import org.jspecify.annotations.NullMarked;

/**
 * Marks a thread that works for an effect. Under overload, the leader gives the commands of such threads a queue of their own. An
 * {@code @Async} method without a result stays on such a thread.
 *
 * @since 0.1.0
 */
@NullMarked
public final class EffectCalls {

    private static final ThreadLocal<Boolean> MARKED = ThreadLocal.withInitial(() -> false);

    private EffectCalls() {}

    /** Sets or clears the mark of the current thread. */
    public static void mark(boolean marked) {
        MARKED.set(marked);
    }

    public static boolean isMarked() {
        return MARKED.get();
    }
}
