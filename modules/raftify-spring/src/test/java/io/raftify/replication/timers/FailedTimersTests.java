package io.raftify.replication.timers;

import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.annotation.ReplicatedTimer;
import io.raftify.replication.PendingTimers;
import io.raftify.replication.PendingTimers.RowDetails;
import io.raftify.testnode.SingleMemberNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

@NullMarked
class FailedTimersTests {

    private record Member(Holds holds, PendingTimers timers, SingleMemberNode node) {

        void fail(String task, String key) {
            long before = timers.task(task).failures();
            holds.start(task, key, null);
            until(() -> timers.task(task).failures() > before);
        }

        List<String> dead(String task) {
            return timers.deadLetters(task, 10).stream()
                    .map(each -> each.row().key())
                    .toList();
        }
    }

    private static void with(Class<? extends Holds> bean, Consumer<Member> test) {
        context(bean)
                .run(context -> test.accept(new Member(
                        context.getBean(Holds.class),
                        context.getBean(PendingTimers.class),
                        context.getBean(SingleMemberNode.class))));
    }

    private static void until(Callable<Boolean> condition) {
        await().atMost(Duration.ofSeconds(20))
                .pollInterval(Duration.ofMillis(5))
                .until(condition);
    }

    @Test
    void aTimerThatThrowsWaitsForAnOperator() {
        with(Holds.class, member -> {
            member.fail("expire", "a");
            byte[] entry = member.node.entries().get(1);
            member.fail("expire", "b");

            assertThat(member.dead("expire")).containsExactly("a", "b");
            RowDetails dead = member.timers.find("expire", "a").orElseThrow();
            assertThat(dead.lastError()).isEqualTo(IllegalStateException.class.getName());
            assertThat(dead.nextAttempt()).isNull();
            assertThat(member.timers.size()).isZero();
            assertThat(member.timers.isIdle()).isTrue();
            assertThat(member.node.warnings().get("deadLetters")).contains("'expire' has 2 dead letters");

            member.holds.repair();
            // A second proposal of the timer, as after a change of the leader.
            member.node.arrives(entry).join();
            assertThat(member.holds.fired()).isEmpty();

            assertThat(member.timers.cancel("expire", "b")).isTrue();
            assertThat(member.timers.retry("expire", "a")).isTrue();
            until(() -> member.timers.task("expire").completed() == 1);
            assertThat(member.holds.fired()).containsExactly("a");
            assertThat(member.dead("expire")).isEmpty();
        });
    }

    @Test
    void aRetryThatThrowsIsADeadLetterAgain() {
        with(Holds.class, member -> {
            member.fail("expire", "a");

            assertThat(member.timers.retryDeadLetters("expire")).isOne();

            until(() -> member.timers.task("expire").failures() == 2);
            assertThat(member.dead("expire")).containsExactly("a");
        });
    }

    @Test
    void aPendingTimerWithTheKeyWins() {
        with(Holds.class, member -> {
            member.fail("renew", "a");
            assertThat(member.dead("renew")).isEmpty();
            assertThat(member.timers.task("renew").pending()).isOne();

            member.fail("expire", "a");
            assertThat(member.dead("expire")).containsExactly("a");
            member.holds.repair();
            member.holds.start("expire", "a", null);
            until(() -> member.timers.task("expire").completed() == 1);
            assertThat(member.dead("expire")).isEmpty();
        });
    }

    @Test
    void aSeriesContinuesAndKeepsItsLastFailure() {
        with(Sweeping.class, member -> {
            member.fail("sweep", "of a command");
            until(() -> member.timers.task("sweep").failures() >= 4);
            member.holds.repair();
            until(() -> member.timers.task("sweep").completed() > 0);

            List<String> runs = new ArrayList<>(member.holds.fired());
            List<String> dead = member.dead("sweep");
            String lastFailure = member.holds.lastFailure();
            assertThat(dead).containsExactlyInAnyOrder("of a command", lastFailure);
            assertThat(runs).doesNotContain(lastFailure);

            assertThat(member.timers.retryDeadLetters("sweep")).isEqualTo(2);
            until(() -> member.holds.fired().containsAll(dead));
        });
    }

    @Test
    void belowFormatLevel5TheTimerIsGone() {
        with(Holds.class, member -> {
            member.node.setFormatLevel(4);

            member.fail("expire", "a");

            assertThat(member.timers.find("expire", "a")).isEmpty();
        });
    }

    static class Holds {
        @ReplicatedState
        final List<String> fired = new ArrayList<>();

        @ReplicatedState
        boolean repaired;

        @ReplicatedState
        String lastFailure = "";

        @ReplicatedCommand("holds.start")
        public void start(String task, String key, @Nullable CommandContext context) {
            if (context != null) {
                context.schedule(task, key, Duration.ZERO);
            }
        }

        @ReplicatedCommand("holds.repair")
        public void repair() {
            repaired = true;
        }

        @ReplicatedTimer("expire")
        void expire(String key) {
            fired.add(key);
            if (!repaired) {
                throw new IllegalStateException("No price for " + key);
            }
        }

        @ReplicatedTimer(value = "renew", atomic = false)
        void renew(String key, CommandContext context) {
            context.schedule("renew", key, Duration.ofHours(1));
            throw new IllegalStateException("Not renewed");
        }

        @ReplicatedQuery
        public List<String> fired() {
            return List.copyOf(fired);
        }

        @ReplicatedQuery
        public String lastFailure() {
            return lastFailure;
        }
    }

    static class Sweeping extends Holds {
        @ReplicatedTimer(value = "sweep", fixedRate = "100ms", atomic = false)
        void sweep(String key) {
            if (!repaired) {
                lastFailure = key.equals("of a command") ? lastFailure : key;
                throw new IllegalStateException("Not swept");
            }
            fired.add(key);
        }
    }
}
