package io.raftify.replication.timers;

import static io.raftify.replication.ReplicationTestSupport.context;
import static io.raftify.replication.Script.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.annotation.Attempt;
import io.raftify.annotation.CommandContext;
import io.raftify.annotation.LeaderEffect;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedTimer;
import io.raftify.node.CommittedCommand;
import io.raftify.node.NodeStoppedException;
import io.raftify.node.UnsupportedEntryException;
import io.raftify.replication.CommandCodec;
import io.raftify.replication.PendingTimers;
import io.raftify.replication.ReplicatedBeanException;
import io.raftify.replication.RetiredBean;
import io.raftify.replication.RetiredCommand;
import io.raftify.replication.Script;
import io.raftify.replication.TestStatus;
import io.raftify.replication.admission.CommandAdmission;
import io.raftify.testnode.SingleMemberNode;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.mockito.ArgumentMatchers;
import org.mockito.Mockito;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.scheduling.annotation.Async;

@NullMarked
class TimersTests {

    private static final Duration HOUR = Duration.ofHours(1);

    private final BlockingQueue<Attempt> attempts = new LinkedBlockingQueue<>();
    private final Semaphore mayReturn = new Semaphore(0);
    private final ApplicationContextRunner runner = context(Alarms.class).withBean(Effects.class, () -> new Effects());

    static class Alarms extends Script {
        @ReplicatedTimer(value = "ring", atomic = true)
        void ring(@Nullable CommandContext context, String key) {
            add(key, context);
            if (key.equals("throws")) {
                Objects.requireNonNull(context).schedule("ring", "rolled back", HOUR);
                throw new IllegalStateException("failed");
            }
        }
    }

    class Effects {
        @LeaderEffect(value = "send", timeout = "${timeout:5m}")
        void send(String key, Attempt attempt) {
            attempts.add(attempt);
            try {
                mayReturn.acquire();
            } catch (InterruptedException swallowed) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Test
    void entryFiresOnlyAPendingTimerThatIsDue() {
        runner.run(context -> {
            SingleMemberNode node = context.getBean(SingleMemberNode.class);
            Script script = context.getBean(Script.class);
            Script.run(context, command -> command.schedule("ring", "a", Duration.ZERO));
            eventually(() -> assertThat(
                            context.getBean(PendingTimers.class).task("ring").completed())
                    .isOne());
            byte[] fire = node.entries().get(1);

            node.arrives(fire).join();
            Script.run(context, command -> command.schedule("ring", "a", HOUR.plusNanos(1)));
            long due = node.committed().get(3).time() + HOUR.toMillis() + 1;
            node.arrives(new CommittedCommand(5, 1, due - 1, "early", "n2", fire))
                    .join();
            assertThat(script.fired()).containsExactly("a");

            node.arrives(new CommittedCommand(6, 1, due, "due", "n2", fire)).join();
            node.arrives(new CommittedCommand(7, 1, due, "again", "n3", fire)).join();
            assertThat(script.fired()).containsExactly("a", "a");
        });
    }

    @Test
    void schedulingFollowsTheStateAndAnExceptionRollsATimerBack() {
        runner.run(context -> {
            Script.run(context, command -> command.schedule("ring", "old", HOUR));
            Script script = Script.with(context, command -> {
                command.schedule("ring", "new", Duration.ZERO);
                command.schedule("ring", "new", HOUR);
                throw new IllegalStateException(command.cancel("ring", "old") + " " + command.cancel("ring", "old"));
            });
            assertThatThrownBy(() -> script.atomic(null)).hasMessage("true false");
            assertThat(keys(context)).containsExactly("old");
            assertThatThrownBy(() -> script.plain(null)).hasMessage("true false");
            assertThat(keys(context)).containsExactly("new");

            Script.run(context, command -> command.schedule("ring", "throws", Duration.ZERO));
            eventually(() -> assertThat(
                            context.getBean(PendingTimers.class).task("ring").failures())
                    .isOne());
            assertThat(keys(context)).containsExactly("new");
            assertThat(script.fired()).isEmpty();
        });
    }

    @Test
    void invalidCallsAreRejected() {
        runner.run(context -> {
            Map<String, Consumer<CommandContext>> calls = Map.of(
                    "Known tasks: [ring, send]", command -> command.schedule("rnig", "a", HOUR),
                    "named 'script.add'", command -> command.cancel("script.add", "a"),
                    "256 bytes", command -> command.schedule("ring", "é".repeat(129), HOUR),
                    "delay of PT-1H", command -> command.schedule("ring", "a", HOUR.negated()),
                    "1,000 years", command -> command.schedule("ring", "a", Duration.ofSeconds(Long.MAX_VALUE)));
            calls.forEach((message, call) -> assertThatThrownBy(() -> Script.run(context, call))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining(message));
            assertThatThrownBy(() -> context.getBean(Alarms.class).ring(null, "a"))
                    .hasMessageContaining("only runs when it is due");
            assertThat(keys(context)).isEmpty();
        });
    }

    @Tag("extended")
    @Test
    void fullTableOfLevelTwoRejectsOnlyAdditionalRows() {
        runner.run(context -> {
            context.getBean(SingleMemberNode.class).pause();
            context.getBean(SingleMemberNode.class).setFormatLevel(2);
            assertThatThrownBy(() -> Script.run(
                            context,
                            command -> IntStream.rangeClosed(0, 100_000)
                                    .forEach(key -> command.schedule("ring", "k" + key, HOUR))))
                    .hasMessageContaining("limit of 100000");
            Script.run(context, command -> {
                command.schedule("ring", "k1", HOUR);
                command.cancel("ring", "k2");
                command.schedule("ring", "other", HOUR);
            });
            assertThat(context.getBean(PendingTimers.class).size()).isEqualTo(100_000);
            assertThat(context.getBean(SingleMemberNode.class).entries()).hasSize(2);
        });
    }

    @Tag("extended")
    @Test
    void onlyTheChangesOfOneCommandAreLimited() {
        runner.run(context -> {
            Script script = Script.with(
                    context,
                    command -> IntStream.rangeClosed(0, 200_000)
                            .forEach(key -> command.schedule("ring", "k" + key, HOUR)));
            assertThatThrownBy(() -> script.atomic(null)).hasMessageContaining("may change 200000");
            assertThatThrownBy(() -> Script.run(context, command -> command.schedule("ring", "a", HOUR.negated())))
                    .hasMessageContaining("delay of PT-1H");
            assertThat(keys(context)).isEmpty();

            Script.run(
                    context,
                    command -> IntStream.rangeClosed(0, 100_000)
                            .forEach(key -> command.schedule("ring", "k" + key, HOUR)));
            assertThat(context.getBean(PendingTimers.class).size()).isEqualTo(100_001);
        });
    }

    @Test
    void timersFireOldestFirstWithAnyKey() {
        List<String> keys = List.of("z", "\ud800", "", "\0", "a");
        runner.run(context -> {
            Script.run(context, command -> keys.forEach(key -> command.scheduleAt("ring", key, Instant.EPOCH)));
            eventually(() -> assertThat(context.getBean(Script.class).fired()).isEqualTo(keys));
        });
    }

    @Test
    void completingAnEffectKeepsItsReplacement() {
        runner.run(context -> {
            Script.run(context, command -> command.schedule("send", "a", Duration.ZERO));
            eventually(() -> assertThat(attempts).hasSize(1));
            Script.run(context, command -> command.schedule("send", "a", HOUR));
            mayReturn.release();

            eventually(() -> assertThat(context.getBean(SingleMemberNode.class).applyingIndex())
                    .isEqualTo(3));
            assertThat(keys(context)).containsExactly("a");
        });
    }

    @Test
    void sixteenBlockedEffectsDelayNoTimer() {
        runner.run(context -> {
            Script.run(
                    context,
                    command ->
                            IntStream.range(0, 40).forEach(key -> command.schedule("send", "k" + key, Duration.ZERO)));
            eventually(() -> assertThat(attempts).hasSize(16));
            Script.run(context, command -> command.schedule("ring", "a", Duration.ZERO));
            eventually(() -> assertThat(context.getBean(Script.class).fired()).containsExactly("a"));
            assertThat(attempts).hasSize(16);

            mayReturn.release(40);
            eventually(() -> assertThat(keys(context)).isEmpty());
            assertThat(attempts).hasSize(40).doesNotHaveDuplicates();
        });
    }

    @Test
    void effectThatSwallowsItsTimeoutStaysPending() {
        runner.withPropertyValues("timeout=10ms").run(context -> {
            Script.run(context, command -> command.schedule("send", "a", Duration.ZERO));
            eventually(() -> assertThat(
                            context.getBean(PendingTimers.class).task("send").failures())
                    .isPositive());
            assertThat(keys(context)).containsExactly("a");
        });
        assertThat(IntStream.of(1, 2, 9, 10, 65).mapToLong(EffectLane::backoffMillis))
                .containsExactly(1_000L, 2_000L, 256_000L, 300_000L, 300_000L);
    }

    @Tag("extended")
    @Test
    void versionWithoutTheHandlerParksUnlessItIsUnusedOrRetired() {
        List<byte[]> snapshots = new ArrayList<>();
        // At level 2, the rows are in the snapshot itself. A running leader would propose their move to disk.
        ApplicationContextRunner paused = context(Script.class).withBean(Effects.class, () -> new Effects());
        paused.run(context -> {
            context.getBean(SingleMemberNode.class).pause();
            context.getBean(SingleMemberNode.class).setFormatLevel(2);
            context.getBean(Script.class).add("a", null);
            snapshots.add(context.getBean(SingleMemberNode.class).writeSnapshot());
            Script.run(context, command -> command.schedule("send", "a", Duration.ZERO));
            snapshots.add(context.getBean(SingleMemberNode.class).writeSnapshot());
        });
        context(Script.class).run(context -> {
            SingleMemberNode node = context.getBean(SingleMemberNode.class);
            node.restore(snapshots.get(0));
            assertThat(new String(node.writeSnapshot(), StandardCharsets.ISO_8859_1))
                    .contains("script")
                    .doesNotContain(TimerTable.BEAN);
            assertThatThrownBy(() -> node.restore(snapshots.get(1)))
                    .isInstanceOf(UnsupportedEntryException.class)
                    .hasMessageContaining("task 'send'");
        });
        for (ApplicationContextRunner retiring : List.of(
                context(Script.class).withBean(RetiredBean.class, () -> new RetiredBean(TimerTable.BEAN)),
                context()
                        .withBean("script", Alarms.class)
                        .withBean(RetiredCommand.class, () -> new RetiredCommand("send")))) {
            retiring.run(context -> {
                context.getBean(SingleMemberNode.class).restore(snapshots.get(1));
                eventually(() -> assertThat(keys(context)).isEmpty());
                assertThat(context.getBean(Script.class).fired()).containsExactly("a");
            });
        }
    }

    @Test
    void memberStopsInsteadOfDivergingIfOnlyItsPeerHasTheHandler() {
        runner.run(peer -> context(Script.class).run(context -> {
            SingleMemberNode node = context.getBean(SingleMemberNode.class);
            // As just after a restart: listeners run on another thread, and may not have been told yet.
            node.seenAs(TestStatus.with(true, List.of(TestStatus.peer("n2", true))));
            node.announcedQuietlyBy(
                    "n2",
                    CommandAdmission.BUILD,
                    peer.getBean(SingleMemberNode.class).announced("n1", CommandAdmission.BUILD));

            Script.run(peer, command -> {});
            Script.with(context, command -> command.schedule("send", "a", HOUR));
            byte[] entry = peer.getBean(SingleMemberNode.class).entries().get(0);

            assertThatThrownBy(node.arrives(entry)::join).hasCauseInstanceOf(NodeStoppedException.class);
            assertThat(node.status().failure()).contains("'send'", "on every member");
        }));
    }

    @Test
    void mockedEffectIsCalled() {
        Effects effects = Mockito.mock(Effects.class);
        context(Script.class).withBean(Effects.class, () -> effects).run(context -> {
            Script.run(context, command -> command.schedule("send", "a", Duration.ZERO));
            eventually(() -> assertThat(keys(context)).isEmpty());
            Mockito.verify(effects).send(ArgumentMatchers.eq("a"), ArgumentMatchers.any());
        });
    }

    static class Misspelled extends Alarms {
        @ReplicatedCommand("alarms.set")
        public void set(CommandContext context) {
            context.schedule("ring", "a", HOUR);
            context.cancel("rnig", "a");
        }
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void logNamesMisspelledTasksAndTheKeyOfAFailedTimer(CapturedOutput output) {
        context(Misspelled.class).run(context -> {
            assertThat(output).contains("The task 'rnig' (TimersTests.java:").doesNotContain("The task 'ring'");
            Script.run(context, command -> command.schedule("ring", "throws", Duration.ZERO));
            eventually(() -> assertThat(output).contains("The timer 'ring' with the key 'throws' has failed"));
        });
    }

    static class WrongKey extends Script {
        @ReplicatedTimer("ring")
        void ring(int key) {}
    }

    static class NotAwaited {
        @LeaderEffect("send")
        Future<String> send(String key) {
            return new CompletableFuture<>();
        }
    }

    static class Detached {
        @Async
        @LeaderEffect("send")
        void send(String key) {}
    }

    static class SameName extends Script {
        @LeaderEffect("script.add")
        void send(String key) {}
    }

    @Test
    void invalidHandlersFailAtStartup() {
        Map.of(
                        WrongKey.class,
                        "unsupported signature",
                        NotAwaited.class,
                        "unsupported signature",
                        Detached.class,
                        "@Async",
                        SameName.class,
                        "also used")
                .forEach((bean, message) -> context(bean)
                        .run(context -> assertThat(context)
                                .getFailure()
                                .isInstanceOf(ReplicatedBeanException.class)
                                .hasMessageContaining(message)));
    }

    @Test
    void codecThatCannotWriteACompletionFailsAtStartup() {
        CommandCodec codec = Mockito.mock(CommandCodec.class);
        Mockito.when(codec.id()).thenReturn("strings");
        Mockito.when(codec.problemWith(long.class)).thenReturn(Optional.of("it is no string"));
        context(Script.class)
                .withBean(CommandCodec.class, () -> codec)
                .run(context -> assertThat(context).hasNotFailed());
        runner.withBean(CommandCodec.class, () -> codec)
                .run(context -> assertThat(context).getFailure().hasMessageContaining("cannot encode long"));
    }

    private static List<String> keys(ApplicationContext context) {
        return context.getBean(PendingTimers.class).earliest(null, 100).stream()
                .map(PendingTimers.Row::key)
                .toList();
    }
}
