package io.raftify.autoconfigure;

import static io.raftify.autoconfigure.BookingCluster.NEW_FEE;
import static io.raftify.autoconfigure.BookingCluster.NEW_REVISION;
import static io.raftify.autoconfigure.BookingCluster.PATIENTLY;
import static io.raftify.autoconfigure.BookingCluster.answer;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;

@NullMarked
@Tag("slow")
class SlowCopyTests {

    @TempDir
    Path directory;

    @Test
    void leaderAnswersTheQueriesThatWaitForASlowCopy() throws Exception {
        try (Members members = new Members(3, directory, Application.class, "raftify.read.timeout=20s").start()) {
            Till leader = members.bean(members.leader(), Till.class);
            answer(() -> leader.pay(80));
            String id = members.follower();
            members.stop(id);
            members.with(id, List.of(NEW_REVISION, NEW_FEE));
            members.start(id);
            members.awaitReady(id);
            Till canary = members.bean(id, Till.class);
            answer(canary::total);

            Label.CREATION.acquireUninterruptibly();
            try {
                // The first query waits for a seal, which makes the canary copy. The others wait for the next entry.
                long first = leader.pay(80);
                FutureTask<Long> beforeTheCopy = new FutureTask<>(canary::total);
                new Thread(beforeTheCopy).start();
                PATIENTLY.until(Label.CREATION::hasQueuedThreads);
                long second = leader.pay(80);
                CompletableFuture<Long> withoutAThread = canary.totalLater();
                FutureTask<Long> duringTheCopy = new FutureTask<>(canary::total);
                new Thread(duringTheCopy).start();

                assertThat(beforeTheCopy.get(30, TimeUnit.SECONDS)).isIn(first, second);
                assertThat(duringTheCopy.get(30, TimeUnit.SECONDS)).isEqualTo(second);
                assertThat(withoutAThread.get(30, TimeUnit.SECONDS)).isEqualTo(second);
            } finally {
                Label.CREATION.release();
            }
        }
    }

    @SpringBootConfiguration
    @EnableAutoConfiguration
    static class Application {

        @Bean
        Till till(@Value("${fee:0}") long fee) {
            return new Till(fee);
        }
    }

    /** The semaphore stops the load of a copy. Members also create labels when they check their own states. */
    record Label(String text) {

        static final Semaphore CREATION = new Semaphore(1);

        Label {
            if (Thread.currentThread().getName().startsWith("raftify-standby")) {
                CREATION.acquireUninterruptibly();
                CREATION.release();
            }
        }
    }

    static class Till {

        private final long fee;

        @ReplicatedState
        Label label = new Label("front desk");

        @ReplicatedState
        long total;

        Till(long fee) {
            this.fee = fee;
        }

        @ReplicatedCommand("till.pay")
        public long pay(long amount) {
            total += amount + fee;
            return total;
        }

        @ReplicatedQuery
        public long total() {
            return total;
        }

        @ReplicatedQuery
        public CompletableFuture<Long> totalLater() {
            return CompletableFuture.completedFuture(total);
        }
    }
}
