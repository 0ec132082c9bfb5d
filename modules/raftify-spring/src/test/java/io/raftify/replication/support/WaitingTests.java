package io.raftify.replication.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class WaitingTests {

    /** On two processors a future would begin a thread for each answer: thousands at once when a majority is lost. */
    @Test
    void answersAreReadInTheCommonPoolAndNotOnNewThreads() throws Exception {
        assumeTrue(ForkJoinPool.getCommonPoolParallelism() > 0, "one processor has no pool");
        CompletableFuture<String> answer = new CompletableFuture<>();
        CompletableFuture<Thread> read = Waiting.then(answer, (value, failure) -> Thread.currentThread());

        answer.complete("done");

        assertThat(read.get(10, TimeUnit.SECONDS)).isInstanceOf(ForkJoinWorkerThread.class);
    }
}
