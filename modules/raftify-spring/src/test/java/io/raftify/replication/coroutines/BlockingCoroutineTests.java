package io.raftify.replication.coroutines;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.internal.EffectCalls;
import kotlin.coroutines.Continuation;
import kotlinx.coroutines.BuildersKt;
import kotlinx.coroutines.Dispatchers;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

@NullMarked
class BlockingCoroutineTests {

    @Test
    void anEffectStaysOneOnAnotherDispatcher() throws InterruptedException {
        EffectCalls.mark(true);
        try {
            assertThat(markOnAnotherThread()).isEqualTo(true);
            assertThat(EffectCalls.isMarked()).isTrue();
        } finally {
            EffectCalls.mark(false);
        }
        assertThat(markOnAnotherThread()).isEqualTo(false);
    }

    @SuppressWarnings("unchecked")
    private static @Nullable Object markOnAnotherThread() throws InterruptedException {
        return BlockingCoroutine.run(continuation -> BuildersKt.withContext(
                Dispatchers.getIO(), (scope, inner) -> EffectCalls.isMarked(), (Continuation<Object>) continuation));
    }
}
