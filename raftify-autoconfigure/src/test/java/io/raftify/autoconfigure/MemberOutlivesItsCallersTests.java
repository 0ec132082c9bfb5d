package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.annotation.Deterministic;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.member.FreePorts;
import io.raftify.node.RaftNode;
import io.raftify.node.Role;
import jakarta.annotation.PreDestroy;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;

/** Whatever an application does until its very end may call commands. */
@Tag("extended")
class MemberOutlivesItsCallersTests {

    private static final int PATIENCE_SECONDS = 30;

    @Test
    void allThatTheApplicationDoesWhileItStopsGetsThrough() {
        Calls calls;
        CompletableFuture<Integer> loop;
        RaftNode node;
        try (ConfigurableApplicationContext context = start()) {
            calls = context.getBean(Calls.class);
            node = context.getBean(RaftNode.class);
            loop = context.getBean(Loop.class).sixtyWhenTheLifecyclesHaveStopped();
        }

        assertThat(calls.made)
                .startsWith(
                        "start of phase -2147483647",
                        "start of phase 0",
                        "stop of phase 0",
                        "stop of phase -2147483647")
                .contains("loop", "@PreDestroy");
        assertThat(loop).isCompletedWithValue(60);
        assertThat(calls.countedAtTheEnd)
                .as("when the replicated bean is destroyed itself")
                .isEqualTo(4 + 60 + 1);
        assertThat(node.status().role()).isEqualTo(Role.STOPPED);
    }

    @Test
    void aContextThatIsStoppedAndStartedAgainKeepsItsMember() {
        try (ConfigurableApplicationContext context = start()) {
            Counter counter = context.getBean(Counter.class);
            int before = counter.increment();

            context.stop();
            context.start();

            assertThat(counter.increment()).as("after 2 of each phase").isEqualTo(before + 5);
        }
    }

    private static ConfigurableApplicationContext start() {
        return new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .registerShutdownHook(false)
                .run(
                        "--raftify.node-id=n1",
                        "--raftify.storage.type=memory",
                        "--raftify.cluster.peers.n1=127.0.0.1:" + FreePorts.one(),
                        "--raftify.proposal.timeout=" + PATIENCE_SECONDS + "s",
                        "--spring.task.execution.shutdown.await-termination=true",
                        "--spring.task.execution.shutdown.await-termination-period=" + PATIENCE_SECONDS + "s");
    }

    @SpringBootConfiguration
    @EnableAutoConfiguration
    @EnableAsync
    @Import({Calls.class, Counter.class, Loop.class, Farewell.class})
    static class Application {

        @Bean
        OfPhase early(Counter counter, Calls calls) {
            return new OfPhase(Integer.MIN_VALUE + 1, counter, calls);
        }

        @Bean
        OfPhase usual(Counter counter, Calls calls) {
            return new OfPhase(0, counter, calls);
        }
    }

    static class Calls {

        final List<String> made = new CopyOnWriteArrayList<>();
        final CountDownLatch lifecyclesStopped = new CountDownLatch(1);
        volatile int countedAtTheEnd;
    }

    @Deterministic(value = "the test looks at one member", ignore = Deterministic.Kind.LOCAL_READ)
    static class Counter {

        private final Calls calls;

        @ReplicatedState
        private int count;

        Counter(Calls calls) {
            this.calls = calls;
        }

        @ReplicatedCommand("counter.increment")
        public int increment() {
            return ++count;
        }

        @PreDestroy
        void end() {
            calls.countedAtTheEnd = count;
        }
    }

    /** Holds no replicated bean, as a task that was handed to an executor does not. */
    static class Loop {

        private final ObjectProvider<Counter> counter;
        private final Calls calls;

        Loop(ObjectProvider<Counter> counter, Calls calls) {
            this.counter = counter;
            this.calls = calls;
        }

        @Async
        public CompletableFuture<Integer> sixtyWhenTheLifecyclesHaveStopped() {
            int through = 0;
            try {
                if (calls.lifecyclesStopped.await(PATIENCE_SECONDS, TimeUnit.SECONDS)) {
                    for (int i = 0; i < 60; i++) {
                        counter.getObject().increment();
                        through++;
                    }
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            calls.made.add("loop");
            return CompletableFuture.completedFuture(through);
        }
    }

    static class Farewell {

        private final Counter counter;
        private final Calls calls;

        Farewell(Counter counter, Calls calls) {
            this.counter = counter;
            this.calls = calls;
        }

        @PreDestroy
        void sayIt() {
            counter.increment();
            calls.made.add("@PreDestroy");
        }
    }

    static class OfPhase implements SmartLifecycle {

        private final int phase;
        private final Counter counter;
        private final Calls calls;
        private boolean running;

        OfPhase(int phase, Counter counter, Calls calls) {
            this.phase = phase;
            this.counter = counter;
            this.calls = calls;
        }

        @Override
        public void start() {
            counter.increment();
            calls.made.add("start of phase " + phase);
            running = true;
        }

        @Override
        public void stop() {
            counter.increment();
            calls.made.add("stop of phase " + phase);
            running = false;
            if (phase < 0) {
                calls.lifecyclesStopped.countDown();
            }
        }

        @Override
        public boolean isRunning() {
            return running;
        }

        @Override
        public int getPhase() {
            return phase;
        }
    }
}
