package io.raftify.replication.coroutines;

import kotlin.ResultKt;
import kotlin.coroutines.EmptyCoroutineContext;
import kotlinx.coroutines.BuildersKt;
import org.jspecify.annotations.Nullable;

/** Kotlin's {@code runBlocking}. Use only if kotlinx.coroutines is on the class path. */
final class BlockingCoroutine {

    private BlockingCoroutine() {}

    static @Nullable Object run(SuspendFunctions.Body body) throws InterruptedException {
        return BuildersKt.runBlocking(EmptyCoroutineContext.INSTANCE, (scope, continuation) -> {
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
