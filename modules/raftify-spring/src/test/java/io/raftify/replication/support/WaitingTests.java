package io.raftify.replication.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class WaitingTests {

    /** On two processors a future would begin a thread for each answer: thousands at once when a majority is lost. */
    @Test
    void answersAreReadInAPoolAndNotOnNewThreads() throws Exception {
        CompletableFuture<String> answer = new CompletableFuture<>();
        CompletableFuture<Thread> read = Waiting.then(answer, (value, failure) -> Thread.currentThread());

        answer.complete("done");

        assertThat(read.get(10, TimeUnit.SECONDS)).isInstanceOf(ForkJoinWorkerThread.class);
    }

    @Test
    void stepsCanJoinEachOtherOnDaemonsThatInheritNothing() {
        int depth = ForkJoinPool.getCommonPoolParallelism() + 20;

        assertThat(nested(depth, new InheritableThreadLocal<>()))
                .succeedsWithin(1, TimeUnit.MINUTES)
                .isEqualTo(depth);
    }

    private static CompletableFuture<Integer> nested(int depth, ThreadLocal<Thread> owner) {
        return Waiting.then(CompletableFuture.completedFuture("done"), (value, failure) -> {
            Thread thread = Thread.currentThread();
            assertThat(thread.isDaemon()).isTrue();
            assertThat(thread.getContextClassLoader()).isSameAs(ClassLoader.getSystemClassLoader());
            assertThat(owner.get()).isIn(null, thread);
            owner.set(thread);
            return depth == 0 ? 0 : nested(depth - 1, owner).join() + 1;
        });
    }
}
