package io.raftify.replication.timers;

import static io.raftify.replication.ReplicationTestSupport.context;
import static io.raftify.replication.Script.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.annotation.Attempt;
import io.raftify.annotation.CommandContext;
import io.raftify.annotation.LeaderEffect;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.annotation.ReplicatedTimer;
import io.raftify.node.CommittedCommand;
import io.raftify.node.OverloadedException;
import io.raftify.node.RaftNode;
import io.raftify.replication.PendingTimers;
import io.raftify.replication.ReplicatedBeanException;
import io.raftify.replication.Script;
import io.raftify.replication.Transactions;
import io.raftify.testnode.SingleMemberNode;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ContextConsumer;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.transaction.annotation.Transactional;

@NullMarked
@ExtendWith(OutputCaptureExtension.class)
class EffectsTests {

    private static final Duration HOUR = Duration.ofHours(1);

    private record Call(String key, Attempt attempt) {}

    private interface Receiver {
        void receive(String key, Attempt attempt) throws Exception;
    }

    private final List<Call> calls = new CopyOnWriteArrayList<>();
    private final Set<String> others = ConcurrentHashMap.newKeySet();
    private final Semaphore mayReturn = new Semaphore(0);
    private volatile Receiver receiver = (key, attempt) -> {};

    class Effects {
        @LeaderEffect(
                value = "send",
                timeout = "${timeout:5m}",
                concurrency = "${concurrency:}",
                maxAttempts = "${attempts:}",
                maxPending = "${pending:1000000}")
        void send(String key, Attempt attempt) throws Exception {
            calls.add(new Call(key, attempt));
            receiver.receive(key, attempt);
        }

        @LeaderEffect(value = "event", ordered = true, maxAttempts = "${attempts:}")
        void event(String key, Attempt attempt) throws Exception {
            send(key, attempt);
        }

        @LeaderEffect("other")
        void other(String key) {
            others.add(key);
        }
    }

    private void run(ContextConsumer<ApplicationContext> test, String... properties) {
        context(Script.class)
                .withBean(Effects.class, () -> new Effects())
                .withPropertyValues(properties)
                .withPropertyValues("raftify.effects.drain-timeout=0")
                .run(test);
    }

    private static void schedule(ApplicationContext context, String task, String... keys) {
        Script.run(context, command -> Stream.of(keys).forEach(key -> command.schedule(task, key, Duration.ZERO)));
    }

    private static String[] keys(int count) {
        return IntStream.range(0, count).mapToObj(Integer::toString).toArray(String[]::new);
    }

    private static PendingTimers timers(ApplicationContext context) {
        return context.getBean(PendingTimers.class);
    }

    private static Map<String, String> warnings(ApplicationContext context) {
        return context.getBean(RaftNode.class).warnings();
    }

    private static void awaitNonePending(ApplicationContext context) {
        eventually(() -> assertThat(timers(context).size()).isZero());
    }

    private static void failAlways(String key, Attempt attempt) throws IOException {
        throw new IOException("The receiver is down\nat " + key, new ConnectException("refused"));
    }

    @Test
    void changeDuringARunCausesAnotherRunAfterIt() {
        receiver = (key, attempt) -> mayReturn.acquire(key.equals("item") ? 1 : 0);
        run(context -> {
            schedule(context, "send", "item");
            eventually(() -> assertThat(calls).hasSize(1));
            schedule(context, "send", "item");
            schedule(context, "send", "item", "later");
            eventually(() -> assertThat(timers(context).size()).isOne());
            assertThat(calls).map(Call::key).containsExactly("item", "later");

            mayReturn.release(2);
            awaitNonePending(context);
            assertThat(calls).map(Call::key).containsExactly("item", "later", "item");
            assertThat(calls.get(2).attempt().position())
                    .isGreaterThan(calls.get(0).attempt().position());
            assertThat(calls.get(2).attempt().id())
                    .isNotEqualTo(calls.get(0).attempt().id());
        });
    }

    @Test
    void orderedTaskFollowsTheScheduleCalls() {
        List<String> scheduled = new ArrayList<>(List.of(keys(1_000)));
        Collections.reverse(scheduled);
        run(context -> {
            for (int from = 0; from < scheduled.size(); from += 10) {
                schedule(context, "event", scheduled.subList(from, from + 10).toArray(String[]::new));
            }
            awaitNonePending(context);
            assertThat(calls).map(Call::key).isEqualTo(scheduled);
            assertThat(calls.stream().map(call -> call.attempt().position()).toList())
                    .isSorted()
                    .doesNotHaveDuplicates();
        });
    }

    @Test
    void failingEffectHoldsBackItsOrderedTask() {
        receiver = (key, attempt) -> {
            if (key.equals("b") && !mayReturn.tryAcquire()) {
                throw new IllegalStateException("down");
            }
        };
        run(context -> {
            schedule(context, "event", "a", "b", "c");
            eventually(() -> assertThat(timers(context).isIdle()).isTrue());
            assertThat(calls).map(Call::key).containsOnly("a", "b");

            mayReturn.release();
            timers(context).retry("event", "b");
            awaitNonePending(context);
            assertThat(calls.stream().map(Call::key).toList()).isSorted().endsWith("c");
            assertThat(calls)
                    .filteredOn(call -> call.key().equals("b"))
                    .map(call -> call.attempt().position())
                    .hasSizeGreaterThan(1)
                    .containsOnly(calls.get(1).attempt().position());
        });
    }

    @Test
    void positionsOfAnOrderedTaskGrowWhenADelayedEffectIsOvertaken() {
        receiver = (key, attempt) -> mayReturn.acquire();
        run(context -> {
            Script.run(context, command -> {
                command.schedule("event", "delayed", Duration.ofMillis(1));
                command.schedule("event", "first", Duration.ZERO);
            });
            Instant due =
                    timers(context).find("event", "delayed").orElseThrow().row().due();
            eventually(() -> assertThat(Instant.now()).isAfter(due));
            schedule(context, "event", "last");
            mayReturn.release(3);
            awaitNonePending(context);

            assertThat(calls).map(Call::key).containsExactly("first", "delayed", "last");
            assertThat(calls.stream().map(call -> call.attempt().position()).toList())
                    .isSorted()
                    .doesNotHaveDuplicates();
        });
    }

    @Test
    void hungWebhooksAreCountedAndBlockOnlyTheirTask() throws IOException {
        List<Socket> sockets = new CopyOnWriteArrayList<>();
        try (ServerSocket silent = new ServerSocket(0, 100, InetAddress.getLoopbackAddress())) {
            receiver = (key, attempt) -> {
                Socket socket = new Socket(silent.getInetAddress(), silent.getLocalPort());
                sockets.add(socket);
                socket.getInputStream().read();
            };
            run(
                    context -> {
                        schedule(context, "send", keys(30));
                        eventually(
                                () -> assertThat(timers(context).details("send").stuck())
                                        .isEqualTo(20));
                        schedule(context, "other", "a");
                        eventually(() -> assertThat(others).containsExactly("a"));

                        assertThat(calls).hasSize(20);
                        assertThat(timers(context).task("send").failures()).isEqualTo(20);
                        assertThat(warnings(context).get("effectsStuck")).contains("'send' has 20 of its 20");
                        eventually(() -> assertThat(timers(context)
                                        .find("send", "0")
                                        .orElseThrow()
                                        .lastError())
                                .contains("timeout of 50 ms"));
                    },
                    "timeout=50ms",
                    "concurrency=20");
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    @Test
    void lateSuccessCounts() throws IOException {
        try (ServerSocket slow = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Socket client = new Socket(slow.getInetAddress(), slow.getLocalPort());
                Socket server = slow.accept()) {
            receiver = (key, attempt) -> client.getInputStream().read();
            run(
                    context -> {
                        schedule(context, "send", "a");
                        eventually(() -> assertThat(warnings(context)).containsKey("effectsStuck"));
                        eventually(
                                () -> assertThat(timers(context).details("send").deadLetters())
                                        .isEqualTo(1));
                        server.getOutputStream().write(1);

                        eventually(() ->
                                assertThat(timers(context).find("send", "a")).isEmpty());
                        assertThat(calls).hasSize(1);
                        assertThat(warnings(context)).doesNotContainKeys("effectsStuck", "deadLetters");
                    },
                    "timeout=20ms",
                    "attempts=1");
        }
    }

    @Test
    void lateSuccessCountsAfterAnUninterruptibleWait() {
        CompletableFuture<String> response = new CompletableFuture<>();
        receiver = (key, attempt) -> {
            if (key.equals("joins")) {
                response.join();
            } else {
                mayReturn.acquireUninterruptibly();
            }
        };
        run(
                context -> {
                    schedule(context, "send", "joins", "acquires");
                    eventually(() -> assertThat(timers(context).details("send").deadLetters())
                            .isEqualTo(2));
                    response.complete("sent");
                    mayReturn.release();
                    eventually(() ->
                            assertThat(timers(context).deadLetters("send", 10)).isEmpty());
                    assertThat(calls).hasSize(2);
                },
                "timeout=20ms",
                "attempts=1");
    }

    @Test
    void shutdownWaitsForAnAttemptThatIsPastItsTimeout() {
        receiver = (key, attempt) -> mayReturn.acquireUninterruptibly();
        context(Script.class)
                .withBean(Effects.class, () -> new Effects())
                .withPropertyValues("timeout=20ms", "raftify.effects.drain-timeout=1m")
                .run(context -> {
                    PendingTimers timers = timers(context);
                    schedule(context, "send", "a");
                    eventually(() -> assertThat(timers.details("send").stuck()).isOne());
                    Thread closing = new Thread(context::close);
                    closing.start();
                    eventually(
                            () -> assertThat(closing.getState()).isIn(Thread.State.WAITING, Thread.State.TERMINATED));

                    mayReturn.release();
                    closing.join();
                    assertThat(timers.size()).isZero();
                });
    }

    static class Relay extends Script {
        @ReplicatedTimer(value = "ping", maxPending = "2")
        void ping(String key, CommandContext context) {
            pass("pong", key, context);
        }

        @ReplicatedTimer(value = "pong", maxPending = "2")
        void pong(String key, CommandContext context) {
            pass("ping", key, context);
        }

        private static void pass(String task, String key, CommandContext context) {
            if (key.length() < 10) {
                context.schedule(task, key + "+", Duration.ZERO);
            }
        }
    }

    @Tag("extended")
    @Test
    void fullTasksThatScheduleEachOtherGoOn() {
        context(Relay.class).run(context -> {
            Script.run(
                    context,
                    command -> List.of("a", "b", "c", "d")
                            .forEach(key ->
                                    command.schedule(key.compareTo("c") < 0 ? "ping" : "pong", key, Duration.ZERO)));
            eventually(() -> assertThat(timers(context).task("ping").completed()
                            + timers(context).task("pong").completed())
                    .isEqualTo(40));
        });
    }

    static class Sender {
        private final Script script;

        Sender(Script script) {
            this.script = script;
        }

        @Transactional
        @LeaderEffect("inTransaction")
        void inTransaction(String key) {
            script.add(key, null);
        }

        @LeaderEffect("afterCommit")
        void afterCommit(String key) {
            script.add(key, null);
        }
    }

    @Test
    void transactionalEffectThatCallsACommandIsReportedOnce(CapturedOutput output) {
        context(Script.class, Sender.class, Transactions.class).run(context -> {
            schedule(context, "inTransaction", "a", "b");
            schedule(context, "afterCommit", "c");
            awaitNonePending(context);
            assertThat(output.getAll())
                    .containsOnlyOnce("was called inside the database transaction")
                    .containsPattern("command 'script.add' .*Sender.inTransaction, before its commit");
        });
    }

    static class Recurring {
        @LeaderEffect(value = "report", fixedRate = "10ms", maxAttempts = "1", maxPending = "2")
        void report() {
            throw new IllegalStateException("down");
        }
    }

    @Test
    void deadLettersStopNoSeries() {
        context(Script.class, Recurring.class).run(context -> {
            eventually(() ->
                    assertThat(timers(context).details("report").deadLetters()).isGreaterThan(3));
        });
    }

    @Test
    void returnAfterANoticedInterruptIsNoSuccess(CapturedOutput output) {
        receiver = (key, attempt) -> {
            switch (key) {
                case "polls" -> {
                    while (!Thread.currentThread().isInterrupted()) {
                        LockSupport.park();
                    }
                }
                case "restores" -> awaitInterrupt(true);
                default -> awaitInterrupt(false);
            }
        };
        run(
                context -> {
                    schedule(context, "send", "polls", "restores", "swallows");
                    eventually(() -> assertThat(timers(context).details("send").deadLetters())
                            .isEqualTo(3));
                    eventually(() ->
                            assertThat(timers(context).details("send").stuck()).isZero());

                    assertThat(timers(context).task("send").completed()).isZero();
                    eventually(() -> assertThat(output).contains("does not count as done"));
                },
                "timeout=20ms",
                "attempts=1");
    }

    private void awaitInterrupt(boolean restore) {
        try {
            mayReturn.acquire();
        } catch (InterruptedException interrupted) {
            if (restore) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Tag("extended")
    @Test
    void methodThatOutlastsItsInterruptSucceedsOnTheRetry() {
        AtomicInteger interrupts = new AtomicInteger();
        receiver = (key, attempt) -> {
            try {
                mayReturn.acquire();
            } catch (InterruptedException ignored) {
                interrupts.incrementAndGet();
                mayReturn.acquire();
            }
        };
        run(
                context -> {
                    schedule(context, "send", "a");
                    for (int attempt = 1; attempt <= 2; attempt++) {
                        long failures = attempt;
                        eventually(() -> assertThat(timers(context)
                                        .find("send", "a")
                                        .orElseThrow()
                                        .row()
                                        .failures())
                                .isEqualTo(failures));
                        eventually(() -> assertThat(interrupts).hasValue(1));
                        mayReturn.release();
                        timers(context).retry("send", "a");
                    }
                    awaitNonePending(context);
                    assertThat(calls).map(call -> call.attempt().number()).containsExactly(1, 2);
                },
                "timeout=500ms");
    }

    @Tag("extended")
    @Test
    void effectBecomesADeadLetterThatAnOperatorRetriesOrCancels(CapturedOutput output) {
        receiver = EffectsTests::failAlways;
        run(
                context -> {
                    PendingTimers timers = timers(context);
                    schedule(context, "send", "a", "b", "c");
                    Script.run(context, command -> command.schedule("send", "future", HOUR));
                    eventually(() -> assertThat(timers.deadLetters("send", 10)).hasSize(3));
                    PendingTimers.RowDetails dead = timers.deadLetters(null, 1).get(0);
                    assertThat(dead.lastError())
                            .isEqualTo(
                                    "java.io.IOException: The receiver is down?at a; cause: java.net.ConnectException: refused");
                    assertThat(dead.nextAttempt()).isNull();
                    assertThat(calls)
                            .filteredOn(call -> call.key().equals("a"))
                            .allMatch(call -> call.attempt().id().equals(dead.id()))
                            .map(call -> call.attempt().number())
                            .containsExactly(1, 2);
                    assertThat(output)
                            .containsPattern(
                                    "\\(id .{36}\\) with the key '.' failed, and the effect is now a dead letter");
                    assertThat(warnings(context).get("deadLetters")).contains("3 dead letters");
                    assertThat(timers.size()).isOne();

                    calls.clear();
                    receiver = (key, attempt) -> {};
                    assertThat(timers.retry("send", "future")).isFalse();
                    assertThat(timers.retry("send", "missing")).isFalse();
                    assertThat(timers.cancel("send", "x".repeat(1_000))).isFalse();
                    assertThat(timers.cancel("send", "b")).isTrue();
                    assertThat(timers.retry("send", "a")).isTrue();
                    eventually(() -> assertThat(timers.find("send", "a")).isEmpty());
                    assertThat(timers.cancelDeadLetters("send")).isOne();
                    assertThat(calls)
                            .map(call ->
                                    call.attempt().id() + " " + call.attempt().number())
                            .containsExactly(dead.id() + " 1");
                    assertThat(timers.earliest(null, 10))
                            .map(PendingTimers.Row::key)
                            .containsExactly("future");
                    assertThatThrownBy(() -> Script.run(context, command -> timers.cancel("send", "future")))
                            .hasMessageContaining("inside a command");
                },
                "attempts=2");
    }

    @Tag("extended")
    @Test
    void outageLogsLittleAndRetryingAllDeadLettersEnds(CapturedOutput output) {
        receiver = EffectsTests::failAlways;
        run(
                context -> {
                    schedule(context, "send", keys(2_500));
                    eventually(() -> assertThat(timers(context).details("send").deadLetters())
                            .isEqualTo(2_500));
                    assertThat(output.getAll().lines().filter(line -> line.contains("of the effect 'send'")))
                            .hasSizeBetween(1, 7);

                    assertThat(timers(context).retryDeadLetters("send")).isEqualTo(2_500);
                    eventually(() -> assertThat(timers(context).details("send").deadLetters())
                            .isEqualTo(2_500));
                    assertThat(calls).hasSize(5_000);
                },
                "attempts=1",
                "concurrency=250");
    }

    @Tag("extended")
    @ParameterizedTest
    @ValueSource(ints = {0, 240})
    void allFailedEffectsAreRetriedOnceInBoundedEntries(int keyPadding) {
        int count = 600;
        // A second attempt blocks, so the rows stay as their first failure has left them.
        receiver = (key, attempt) -> {
            if (key.equals("dead") || attempt.number() == 1) {
                failAlways(key, attempt);
            }
            mayReturn.acquire();
        };
        run(
                context -> {
                    PendingTimers timers = timers(context);
                    assertThat(timers.retryFailed("send")).isZero();
                    schedule(context, "send", "dead");
                    eventually(() ->
                            assertThat(timers.details("send").deadLetters()).isOne());
                    schedule(
                            context,
                            "send",
                            Stream.of(keys(count))
                                    .map(key -> key + "x".repeat(keyPadding))
                                    .toArray(String[]::new));
                    Script.run(context, command -> command.schedule("send", "later", HOUR));
                    eventually(() -> assertThat(timers.earliest("send", count)).allMatch(row -> row.failures() == 1));
                    SingleMemberNode node = context.getBean(SingleMemberNode.class);
                    int entriesBefore = node.entries().size();

                    assertThat(timers.retryFailed("send")).isEqualTo(count);

                    List<CommittedCommand> log = node.committed();
                    List<Instant> timesOfRetries = log.subList(entriesBefore, log.size()).stream()
                            .map(entry -> Instant.ofEpochMilli(entry.time()))
                            .toList();
                    assertThat(timesOfRetries).hasSizeBetween(3, 25);
                    assertThat(node.entries().subList(entriesBefore, log.size()))
                            .allMatch(entry -> entry.length < 32 * 1024);
                    assertThat(timers.pending("send", count))
                            .allMatch(row -> timesOfRetries.contains(row.nextAttempt()));
                    mayReturn.release(count);
                    eventually(() -> assertThat(timers.earliest("send", count))
                            .map(PendingTimers.Row::key)
                            .containsExactly("later"));
                    assertThat(calls).hasSize(2 * (count + 1));
                    assertThat(timers.details("send").deadLetters()).isOne();
                },
                "attempts=2",
                "concurrency=100");
    }

    static class Mailer {
        @ReplicatedState
        private long sent;

        @ReplicatedCommand("mailer.send")
        public void send(@Nullable CommandContext context) {
            sent++;
            Objects.requireNonNull(context).schedule("send", Long.toString(sent), HOUR);
        }

        @ReplicatedQuery
        public long sent() {
            return sent;
        }
    }

    @Test
    void fullTaskRejectsItsCommandsBeforeTheyWriteAndLeavesOtherTasksAlone() {
        context(Script.class, Mailer.class)
                .withBean(Effects.class, () -> new Effects())
                .withPropertyValues("pending=3")
                .run(context -> {
                    Mailer mailer = context.getBean(Mailer.class);
                    IntStream.range(0, 3).forEach(each -> mailer.send(null));

                    assertThatThrownBy(() -> mailer.send(null))
                            .isInstanceOf(OverloadedException.class)
                            .hasMessageContainingAll("'send'", "maxPending");
                    assertThat(mailer.sent()).isEqualTo(3);
                    assertThat(warnings(context)).containsKey("taskFull");
                    schedule(context, "other", "a");
                    eventually(() -> assertThat(others).containsExactly("a"));

                    timers(context).cancel("send", "1");
                    mailer.send(null);
                    assertThat(mailer.sent()).isEqualTo(4);
                });
    }

    @Test
    void everyKeyReachesItsHandlerUnchanged() {
        String[] keys = {"", "\0".repeat(256), "\ud800".repeat(256), "\udc00", "?", "\ufffd", "日本", "\ud83d\ude00"};
        run(context -> {
            schedule(context, "event", keys);
            awaitNonePending(context);
            assertThat(calls).map(Call::key).containsExactly(keys);
        });
    }

    static class Configured {
        @LeaderEffect(
                value = "send",
                concurrency = "${concurrency:}",
                maxAttempts = "${attempts:}",
                cron = "${cron:}",
                zone = "${zone:UTC}",
                fixedRate = "${rate:}")
        void send() {}
    }

    static class WithoutKey {
        @LeaderEffect("send")
        void send() {}
    }

    @Test
    void invalidAttributesFailAtStartup() {
        Map.of(
                        "rate=1s,concurrency=2", "one effect at a time",
                        "rate=1s,attempts=0", "maxAttempts '0' is invalid",
                        "rate=1s,concurrency=many", "concurrency 'many' is invalid",
                        "rate=-1s", "fixedRate '-1s' is invalid",
                        "rate=1s,cron=@daily", "both a cron expression and a fixed rate",
                        "cron=* * * * *", "six fields",
                        "cron=0 0 0 30 2 *", "no date matches",
                        "cron=@daily,zone=Mars", "zone 'Mars' is invalid",
                        "zone=UTC", "its schedule is empty")
                .forEach((properties, message) -> context(Configured.class)
                        .withPropertyValues(properties.split(",", -1))
                        .run(context -> assertThat(context)
                                .getFailure()
                                .isInstanceOf(ReplicatedBeanException.class)
                                .hasMessageContaining(message)));
        context(WithoutKey.class)
                .run(context -> assertThat(context).getFailure().hasMessageContaining("unsupported signature"));
        context(Configured.class)
                .withPropertyValues("cron=-")
                .run(context ->
                        assertThat(timers(context).details("send").schedule()).isNull());
    }
}
