package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.context;
import static io.raftify.replication.Script.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.node.NodeStoppedException;
import io.raftify.node.OverloadedException;
import io.raftify.node.ReadUnavailableException;
import io.raftify.testnode.SingleMemberNode;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowingConsumer;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.event.EventListener;
import org.springframework.core.annotation.Order;

@NullMarked
class CommandEventsTests {

    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final ApplicationContextRunner runner =
            context(Script.class).withBean(Listeners.class, () -> new Listeners());
    private final List<String> seen = new CopyOnWriteArrayList<>();
    private volatile ThrowingConsumer<String> first = event -> {};

    class Listeners {
        @EventListener
        @Order(1)
        void before(String event) {
            first.accept(event);
        }

        @EventListener
        @Order(2)
        void after(String event) {
            seen.add(event);
        }

        @EventListener(Resync.class)
        void resync() {
            seen.add("resync");
        }
    }

    @Test
    void eventsFollowTheStateThroughNestingAndRollback() {
        runner.run(context -> {
            Script script = Script.with(context, command -> {
                command.publish("outer " + command.index());
                context.getBean(Script.class).add("nested", null);
                throw new IllegalStateException("failed");
            });
            assertThatThrownBy(() -> script.atomic(null)).hasMessage("failed");
            assertThatThrownBy(() -> script.plain(null)).hasMessage("failed");

            eventually(() -> assertThat(seen).containsExactly("resync", "outer 2", "nested"));
        });
    }

    @Test
    void listenerCannotCallACommandAndItsFailureSparesOtherListeners() {
        runner.run(context -> {
            Script script = context.getBean(Script.class);
            first = event -> script.add("from a listener", null);
            script.add("a", null);
            script.add("b", null);

            eventually(() -> assertThat(seen).containsExactly("resync", "a", "b"));
            assertThat(script.fired()).containsExactly("a", "b");
            assertThat(context.getBean(EventDelivery.class).failures()).isEqualTo(2);
        });
    }

    @Test
    void blockedListenerDelaysNoCommandAndGetsAResyncAfterOverflow() {
        runner.run(context -> {
            Script script = context.getBean(Script.class);
            CountDownLatch unblocked = new CountDownLatch(1);
            first = event -> unblocked.await();
            script.add("blocks", null);
            EventDelivery delivery = context.getBean(EventDelivery.class);
            eventually(() -> assertThat(delivery.queued()).isZero());

            Script.run(context, command -> Collections.nCopies(10_000, "fits").forEach(command::publish));
            assertThat(delivery.dropped()).isZero();
            script.add("overflows", null);
            script.add("later", null);
            unblocked.countDown();

            eventually(() -> assertThat(seen).containsExactly("resync", "blocks", "resync", "later"));
            assertThat(delivery.dropped()).isEqualTo(10_001);
        });
    }

    @Test
    void snapshotWakesWaitersAndEntriesAppliedAgainPublishNothing() {
        runner.run(context -> {
            Script script = context.getBean(Script.class);
            SingleMemberNode node = context.getBean(SingleMemberNode.class);
            script.add("a", null);
            byte[] snapshot = node.writeSnapshot();
            script.add("b", null);
            Future<List<String>> restored =
                    context.getBean(StateWatch.class).until(script::fired, all -> all.size() == 1, MINUTE);

            node.restore(snapshot);
            assertThat(restored.get()).containsExactly("a");
            eventually(() -> assertThat(seen).containsExactly("resync", "a", "b", "resync"));
            node.arrives(node.committed().get(1)).join();
            script.add("c", null);

            eventually(() -> assertThat(seen).containsExactly("resync", "a", "b", "resync", "resync", "c"));
        });
    }

    @Test
    void waiterMissesNoConcurrentChangeAndMayCallCommandsAfterwards() {
        runner.run(context -> {
            Script script = context.getBean(Script.class);
            for (int round = 0; round < 100; round++) {
                String key = "key " + round;
                Future<?> added = CompletableFuture.runAsync(() -> script.add(key, null));
                context.getBean(StateWatch.class)
                        .until(script::fired, all -> all.contains(key), MINUTE)
                        .thenRun(() -> script.add("after", null))
                        .get();
                added.get();
            }
            assertThat(script.fired()).hasSize(200);
        });
    }

    static class Publishing {
        private final ApplicationEventPublisher events;

        Publishing(ApplicationEventPublisher events) {
            this.events = events;
        }

        @ReplicatedCommand("publishing.run")
        public void run() {
            events.publishEvent("inside");
        }
    }

    @Test
    void startupWarningAboutPublishEventNamesTheReplacement() {
        assertThat(ReplicationTestSupport.findings(ReplicationTestSupport.context(Publishing.class)))
                .contains("CommandContext.publish");
    }

    @Test
    void everyWaitEnds() {
        runner.run(context -> {
            Script script = context.getBean(Script.class);
            StateWatch watch = context.getBean(StateWatch.class);
            assertThatThrownBy(watch.until(script::fired, all -> false, Duration.ofMillis(1))::get)
                    .hasCauseInstanceOf(TimeoutException.class);
            assertThatThrownBy(watch.until(
                            script::fired,
                            all -> {
                                script.add("a", null);
                                return true;
                            },
                            MINUTE)::get)
                    .hasMessageContaining("condition of StateWatch.until");
            assertThatThrownBy(() -> Script.run(
                            context,
                            command -> watch.until(script::fired, List::isEmpty, MINUTE)
                                    .join()))
                    .hasMessageContaining("inside a command");
            AtomicInteger reads = new AtomicInteger();
            assertThat(watch.until(
                                    reads::incrementAndGet,
                                    read -> {
                                        if (read < 4) {
                                            throw new ReadUnavailableException("not yet");
                                        }
                                        return true;
                                    },
                                    MINUTE)
                            .get())
                    .isEqualTo(4);
            EventDelivery delivery = context.getBean(EventDelivery.class);
            eventually(() -> assertThat(delivery.waiters()).isZero());

            List<CompletableFuture<Integer>> waiting = Stream.generate(
                            () -> watch.until(() -> 1, one -> false, Duration.ofSeconds(Long.MAX_VALUE)))
                    .limit(10_001)
                    .toList();
            assertThatThrownBy(waiting.get(10_000)::get).hasCauseInstanceOf(OverloadedException.class);
            waiting.get(0).cancel(false);
            assertThat(delivery.waiters()).isEqualTo(9_999);
            context.close();
            assertThatThrownBy(waiting.get(1)::get).hasCauseInstanceOf(NodeStoppedException.class);
        });
    }
}
