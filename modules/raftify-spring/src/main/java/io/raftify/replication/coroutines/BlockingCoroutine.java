package io.raftify.replication.coroutines;

import io.raftify.internal.EffectCalls;
import kotlin.ResultKt;
import kotlin.coroutines.CoroutineContext;
import kotlin.coroutines.EmptyCoroutineContext;
import kotlinx.coroutines.BuildersKt;
import kotlinx.coroutines.ThreadContextElementKt;
import org.jspecify.annotations.Nullable;

/** Kotlin's {@code runBlocking}. Use only if kotlinx.coroutines is on the class path. */
final class BlockingCoroutine {

    /** Lets the mark of an effect follow its coroutine, which can resume on any thread. */
    private static final ThreadLocal<Boolean> EFFECT_MARK = new ThreadLocal<>() {
        @Override
        public Boolean get() {
            return EffectCalls.isMarked();
        }

        @Override
        public void set(Boolean marked) {
            EffectCalls.mark(marked);
        }
    };

    private BlockingCoroutine() {}

    static @Nullable Object run(SuspendFunctions.Body body) throws InterruptedException {
        CoroutineContext context = EffectCalls.isMarked()
                ? ThreadContextElementKt.asContextElement(EFFECT_MARK, true)
                : EmptyCoroutineContext.INSTANCE;
        return BuildersKt.runBlocking(context, (scope, continuation) -> {
            try {
                return body.start(continuation);
            } catch (Throwable thrown) {
                // Rethrows it unwrapped, even if it is checked.
                ResultKt.throwOnFailure(ResultKt.createFailure(thrown));
                throw new AssertionError(thrown);
            }
        });
    }
}
