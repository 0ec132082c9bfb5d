package io.raftify.replication.timers;

import static io.raftify.replication.ReplicationTestSupport.context;
import static io.raftify.replication.Script.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.annotation.Attempt;
import io.raftify.annotation.CommandContext;
import io.raftify.annotation.LeaderEffect;
import io.raftify.annotation.ReplicatedTimer;
import io.raftify.node.NoLeaderException;
import io.raftify.replication.PendingTimers;
import io.raftify.replication.Script;
import io.raftify.testnode.SingleMemberNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

/** Data of format levels 1 and 2 holds its timers and effects in the heap. The first command at level 4 moves them to disk. */
@NullMarked
class RowsInTheHeapTests {

    private static final List<String> KEYS =
            IntStream.range(10, 40).mapToObj(Integer::toString).toList();

    private record Call(String key, Attempt attempt) {}

    private final List<Call> sent = new CopyOnWriteArrayList<>();
    private final List<Call> events = new CopyOnWriteArrayList<>();
    private final List<Attempt> reports = new CopyOnWriteArrayList<>();

    class Effects {
        @LeaderEffect("send")
        void send(String key, Attempt attempt) {
            sent.add(new Call(key, attempt));
        }

        @LeaderEffect(value = "event", ordered = true)
        void event(String key, Attempt attempt) {
            events.add(new Call(key, attempt));
        }
    }

    class Reports {
        @LeaderEffect(value = "report", fixedRate = "100ms")
        void report(String time, Attempt attempt) {
            reports.add(attempt);
        }
    }

    static class Alarms extends Script {
        @ReplicatedTimer("ring")
        void ring(String key, CommandContext context) {
            add(key, context);
        }
    }

    private ApplicationContextRunner member() {
        return context(Alarms.class).withBean(Effects.class, () -> new Effects());
    }

    private static void scheduleAt(int level, ApplicationContext context) {
        context.getBean(SingleMemberNode.class).setFormatLevel(level);
        Script.run(context, command -> {
            command.schedule("ring", "alarm", Duration.ZERO);
            for (String key : KEYS) {
                command.schedule("send", key, Duration.ZERO);
                command.schedule("event", key, Duration.ZERO);
            }
        });
    }

    private static List<String> ids(PendingTimers timers, String task) {
        return timers.pending(task, 100).stream()
                .map(PendingTimers.RowDetails::id)
                .toList();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void nothingRunsBeforeTheMoveAndEverythingRunsOnceAfterIt(int level) {
        member().run(context -> {
            SingleMemberNode node = context.getBean(SingleMemberNode.class);
            PendingTimers timers = context.getBean(PendingTimers.class);
            scheduleAt(level, context);
            List<String> sendIds = ids(timers, "send");
            List<String> eventIds = ids(timers, "event");

            refuseProposals(node, 3);
            assertThat(sent).isEmpty();
            assertThat(events).isEmpty();
            assertThat(context.getBean(Script.class).fired()).isEmpty();

            int before = node.entries().size();
            node.setFormatLevel(4);
            node.answerWith(null);
            eventually(() -> assertThat(timers.size()).isZero());

            assertThat(context.getBean(Script.class).fired()).containsExactly("alarm");
            assertThat(sent).map(call -> call.attempt().id()).containsExactlyInAnyOrderElementsOf(sendIds);
            assertThat(events).map(Call::key).isEqualTo(KEYS);
            assertThat(events).map(call -> call.attempt().id()).isEqualTo(eventIds);
            assertThat(events).map(call -> call.attempt().position()).isSorted().doesNotHaveDuplicates();
            assertThat(node.entries().size() - before)
                    .as("at most one entry per effect, although each ordered one needs a new position")
                    .isLessThan(2 * KEYS.size() + 10);
        });
    }

    /** Refuses that many proposals, and then every further one. */
    private static void refuseProposals(SingleMemberNode node, int count) {
        NoLeaderException refusal = new NoLeaderException("Not applied: the test refuses it.");
        CompletableFuture<byte[]> answer = new CompletableFuture<>();
        node.answerWith(answer);
        for (int i = 0; i < count; i++) {
            CompletableFuture<byte[]> awaited = answer;
            eventually(() -> assertThat(awaited.getNumberOfDependents()).isPositive());
            answer = new CompletableFuture<>();
            node.answerWith(answer);
            awaited.completeExceptionally(refusal);
        }
        answer.completeExceptionally(refusal);
    }

    @Test
    void rowsOfAnOldSnapshotRunWithTheirIdsBesideARecurringTask() {
        List<byte[]> snapshot = new ArrayList<>();
        List<String> ids = new ArrayList<>();
        member().run(context -> {
            context.getBean(SingleMemberNode.class).pause();
            scheduleAt(2, context);
            ids.addAll(ids(context.getBean(PendingTimers.class), "send"));
            snapshot.add(context.getBean(SingleMemberNode.class).writeSnapshot());
        });

        member().withBean(Reports.class, () -> new Reports())
                .withBean(ScheduleDeploymentTests.NotCaughtUp.class)
                .run(context -> {
                    SingleMemberNode node = context.getBean(SingleMemberNode.class);
                    node.restore(snapshot.get(0));
                    node.failReads(null);

                    eventually(() -> {
                        assertThat(sent).map(call -> call.attempt().id()).containsExactlyInAnyOrderElementsOf(ids);
                        assertThat(events).map(Call::key).isEqualTo(KEYS);
                        assertThat(reports).hasSizeGreaterThan(1);
                    });
                    assertThat(reports).map(Attempt::id).doesNotHaveDuplicates();
                });
    }

    @Test
    void decisionOfAnOperatorCanBeTheCommandThatMovesTheRows() {
        member().run(context -> {
            context.getBean(SingleMemberNode.class).pause();
            PendingTimers timers = context.getBean(PendingTimers.class);
            scheduleAt(2, context);
            List<String> ids = ids(timers, "send");
            context.getBean(SingleMemberNode.class).setFormatLevel(4);

            assertThat(timers.retryFailed("send")).isZero();
            assertThat(timers.retryDeadLetters("send")).isZero();
            assertThat(timers.cancel("send", KEYS.get(0))).isTrue();
            assertThat(timers.retry("send", KEYS.get(1)))
                    .as("it has not failed")
                    .isFalse();

            assertThat(ids(timers, "send")).isEqualTo(ids.subList(1, ids.size()));
            assertThat(timers.size()).isEqualTo(2 * KEYS.size());
        });
    }
}
