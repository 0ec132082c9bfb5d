package io.raftify.replication.timers;

import static io.raftify.replication.ReplicationTestSupport.context;
import static io.raftify.replication.Script.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.annotation.LeaderEffect;
import io.raftify.replication.PendingTimers;
import io.raftify.replication.Script;
import io.raftify.testnode.SingleMemberNode;
import java.net.ConnectException;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ContextConsumer;
import org.springframework.context.ApplicationContext;

@NullMarked
class FailureStreaksTests {

    private static final long NOTICE_NANOS = Duration.ofSeconds(30).toNanos();

    static class Writer {
        @LeaderEffect("write")
        void write(String key) throws ConnectException {
            if (key.equals("failing")) {
                throw new ConnectException("refused");
            }
        }
    }

    @Test
    void noticeAppearsThirtySecondsAfterTheFirstFailure() {
        FailureStreaks streaks = new FailureStreaks();
        streaks.failed("write", 0);
        streaks.failed("write", NOTICE_NANOS - 1);

        assertThat(streaks.notice("write", NOTICE_NANOS - 1)).isNull();
        assertThat(streaks.notice("write", NOTICE_NANOS))
                .contains("'write'", "raftify transfer", "raftify timers retry --task write --all-failed");
        assertThat(streaks.notice("other", NOTICE_NANOS)).isNull();
    }

    @Test
    void successStartsTheTimeAgain() {
        FailureStreaks streaks = new FailureStreaks();
        streaks.failed("write", 0);
        streaks.succeeded("write");
        streaks.failed("write", 1);

        assertThat(streaks.notice("write", NOTICE_NANOS)).isNull();
        assertThat(streaks.notice("write", NOTICE_NANOS + 1)).isNotNull();
    }

    @Test
    void successOfAnyKeyEndsTheNotice() {
        whileFailing(context -> {
            // Something of the task stays pending, and nothing else fails.
            Script.run(context, command -> command.schedule("write", "failing", Duration.ofHours(1)));
            eventually(() -> {
                // An attempt that was running can fail after the first success.
                Script.run(context, command -> command.schedule("write", "working", Duration.ZERO));
                assertThat(noticeInThirtySeconds(context)).isNull();
            });
        });
    }

    @Test
    void noticeEndsWhenNothingIsPending() {
        whileFailing(context -> {
            context.getBean(PendingTimers.class).cancel("write", "failing");

            assertThat(noticeInThirtySeconds(context)).isNull();
            // Otherwise the next pending effect would bring the notice back at once.
            FailureStreaks streaks =
                    context.getBean(TimerLifecycle.class).counts().streaks();
            eventually(() -> assertThat(streaks.notice("write", System.nanoTime() + NOTICE_NANOS))
                    .isNull());
        });
    }

    @Test
    void noticeEndsWhenTheMemberStopsLeading() {
        whileFailing(context -> {
            context.getBean(SingleMemberNode.class).close();

            assertThat(noticeInThirtySeconds(context)).isNull();
        });
    }

    private static void whileFailing(ContextConsumer<ApplicationContext> test) {
        context(Script.class, Writer.class)
                .withPropertyValues("raftify.effects.drain-timeout=0")
                .run(context -> {
                    Script.run(context, command -> command.schedule("write", "failing", Duration.ZERO));
                    eventually(() -> assertThat(noticeInThirtySeconds(context)).isNotNull());
                    test.accept(context);
                });
    }

    private static @Nullable String noticeInThirtySeconds(ApplicationContext context) {
        return Objects.requireNonNull(context.getBean(TimerLifecycle.class).status())
                .failingEffects(System.nanoTime() + NOTICE_NANOS);
    }
}
