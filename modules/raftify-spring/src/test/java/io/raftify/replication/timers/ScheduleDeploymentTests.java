package io.raftify.replication.timers;

import static io.raftify.replication.ReplicationTestSupport.context;
import static io.raftify.replication.Script.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.annotation.LeaderEffect;
import io.raftify.node.CommittedCommand;
import io.raftify.node.RaftNode;
import io.raftify.node.ReadUnavailableException;
import io.raftify.replication.PendingTimers;
import io.raftify.replication.RetiredBean;
import io.raftify.replication.Script;
import io.raftify.replication.TestStatus;
import io.raftify.testnode.SingleMemberNode;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.context.runner.ContextConsumer;
import org.springframework.context.ApplicationContext;

/** What a leader does with the log of a version that declared other tasks. */
@NullMarked
class ScheduleDeploymentTests {

    private static final String YEARLY = "@yearly in UTC, with catch-up";
    private static final String MONTHLY = "@monthly in UTC, with catch-up";

    static class Reports {
        final List<Instant> runs = new CopyOnWriteArrayList<>();

        @LeaderEffect(value = "report", cron = "${cron}", catchUp = true)
        void report(String time) {
            runs.add(Instant.parse(time));
        }
    }

    /** A leader runs no task until a read shows that it has caught up. */
    static class NotCaughtUp implements BeanPostProcessor {
        @Override
        public Object postProcessAfterInitialization(Object bean, String name) {
            if (bean instanceof SingleMemberNode node) {
                node.failReads(CompletableFuture.failedFuture(new ReadUnavailableException("not caught up")));
            }
            return bean;
        }
    }

    private List<CommittedCommand> log = List.of();

    /** Starts a version that has applied the log so far, and runs no task until it leads. */
    private void deploy(ApplicationContextRunner version, ContextConsumer<ApplicationContext> test) {
        version.withBean(NotCaughtUp.class).run(context -> {
            SingleMemberNode node = context.getBean(SingleMemberNode.class);
            log.forEach(entry -> node.arrives(entry).join());
            test.accept(context);
            log = node.committed();
        });
    }

    private static ApplicationContextRunner version(String cron) {
        return context(Script.class, Reports.class).withPropertyValues("cron=" + cron);
    }

    private static void lead(ApplicationContext context) {
        context.getBean(SingleMemberNode.class).failReads(null);
    }

    private static void peerRuns(ApplicationContext context, String cron) {
        SingleMemberNode node = context.getBean(SingleMemberNode.class);
        version(cron)
                .run(peer -> node.announcedBy(
                        "n2", "tasks", peer.getBean(SingleMemberNode.class).announced("n1", "tasks")));
        node.seenAs(TestStatus.with(true, List.of(TestStatus.peer("n2", true))));
    }

    private static PendingTimers.TaskDetails report(ApplicationContext context) {
        return context.getBean(PendingTimers.class).details("report");
    }

    private static @Nullable String warning(ApplicationContext context) {
        return context.getBean(RaftNode.class).warnings().get("taskNotInEffect");
    }

    private static void awaitIdle(ApplicationContext context) {
        eventually(
                () -> assertThat(context.getBean(PendingTimers.class).isIdle()).isTrue());
    }

    @Test
    void scheduleStartsChangesAndEndsWhenAllMembersDeclareIt() {
        deploy(version("@yearly"), context -> {
            Script.run(context, command -> {});
            peerRuns(context, "-");
            lead(context);
            awaitIdle(context);
            assertThat(report(context).nextRun()).isNull();
            assertThat(warning(context)).contains("'report'", "not the same on n2");
            eventually(() -> assertThat(
                            context.getBean(PendingTimers.class).task("report").overdueMillis())
                    .isPositive());

            peerRuns(context, "@yearly");
            eventually(() -> assertThat(report(context).nextRun()).isNotNull());
            assertThat(warning(context)).isNull();
        });
        deploy(version("@monthly"), context -> {
            peerRuns(context, "@yearly");
            lead(context);
            awaitIdle(context);
            assertThat(report(context).schedule()).isEqualTo(YEARLY);

            peerRuns(context, "@monthly");
            eventually(() -> assertThat(report(context).schedule()).isEqualTo(MONTHLY));
        });
        deploy(version("-"), context -> {
            peerRuns(context, "@monthly");
            lead(context);
            awaitIdle(context);
            assertThat(report(context).schedule()).isEqualTo(MONTHLY);

            peerRuns(context, "-");
            eventually(() -> assertThat(report(context).schedule()).isNull());
        });
    }

    static class Failing {
        @LeaderEffect(value = "failing", fixedRate = "1d", maxAttempts = "1")
        void fail() {
            throw new IllegalStateException("down");
        }
    }

    @Test
    void removingARecurringEffectEndsItsSeriesAndDeletesItsDeadLetters() {
        deploy(version("-").withBean(Failing.class), context -> {
            lead(context);
            eventually(() -> assertThat(context.getBean(PendingTimers.class).deadLetters(null, 10))
                    .hasSize(1));
        });
        deploy(version("-"), context -> {
            PendingTimers timers = context.getBean(PendingTimers.class);
            assertThat(timers.deadLetters(null, 10))
                    .map(dead -> dead.row().kind())
                    .containsExactly(PendingTimers.Kind.RETIRED);
            lead(context);
            eventually(() -> assertThat(timers.deadLetters(null, 10)).isEmpty());
        });
    }

    @Test
    void retiringTheLastHandlerSkipsTheEntriesOfItsSeries() {
        deploy(version("@yearly"), context -> {
            lead(context);
            eventually(() -> assertThat(report(context).nextRun()).isNotNull());
        });
        deploy(context(Script.class).withBean(RetiredBean.class, () -> new RetiredBean(TimerTable.BEAN)), context -> {
            context.getBean(Script.class).add("a", null);
            assertThat(context.getBean(Script.class).fired()).containsExactly("a");
        });
    }
}
