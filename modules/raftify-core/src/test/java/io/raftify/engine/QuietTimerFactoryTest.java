package io.raftify.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.alipay.sofa.jraft.util.timer.Timer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class QuietTimerFactoryTest {

    private final Timer timer = new QuietTimerFactory().createTimer("quiet");

    @AfterEach
    void stop() {
        timer.stop();
    }

    @Tag("extended")
    @Test
    void a_timer_whose_task_was_cancelled_gives_up_its_thread_and_fires_again_later() throws Exception {
        Thread first = fire();

        timer.newTimeout(timeout -> {}, 1, TimeUnit.DAYS).cancel();

        await().atMost(Duration.ofMinutes(1)).until(() -> !first.isAlive());
        assertThat(fire()).isNotSameAs(first);
    }

    @Test
    void a_stopped_timer_does_not_wait_for_what_is_not_due() throws Exception {
        timer.newTimeout(timeout -> {}, 1, TimeUnit.DAYS);
        Thread thread = fire();

        timer.stop();

        await().atMost(Duration.ofMinutes(1)).until(() -> !thread.isAlive());
    }

    private Thread fire() throws Exception {
        CompletableFuture<Thread> fired = new CompletableFuture<>();
        timer.newTimeout(timeout -> fired.complete(Thread.currentThread()), 1, TimeUnit.MILLISECONDS);
        return fired.get(1, TimeUnit.MINUTES);
    }
}
