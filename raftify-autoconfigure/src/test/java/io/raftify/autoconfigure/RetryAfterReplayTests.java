package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.raftify.autoconfigure.Kiosks.Closed;
import io.raftify.autoconfigure.Kiosks.Declined;
import io.raftify.autoconfigure.Kiosks.Kiosk;
import io.raftify.autoconfigure.Kiosks.NotedTotal;
import io.raftify.autoconfigure.Kiosks.Retyped;
import io.raftify.autoconfigure.Kiosks.Split;
import io.raftify.autoconfigure.Kiosks.Total;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.RaftNode;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The only voter crashes, and runs its log again with edited code. It continues, but no retry gets another answer. */
@NullMarked
@Tag("extended")
class RetryAfterReplayTests {

    private static final int CALLS = 7;

    @TempDir
    Path directory;

    private Members members;

    @BeforeEach
    void create() {
        members = new Members(1, directory, Kiosks.First.class, Members.NO_SHUTDOWN_SNAPSHOT).start();
    }

    @AfterEach
    void stop() {
        members.close();
    }

    @Test
    void retryOfAChangedOutcomeFailsAlsoAfterRestartsAndSnapshots() throws Exception {
        assertFirstAnswers();

        crashAndStart(Kiosks.Edited.class);
        assertOnlyChangedAnswersAreLost();

        crashAndStart(Kiosks.Edited.class);
        assertOnlyChangedAnswersAreLost();

        members.bean("n1", RaftNode.class).snapshot().get();
        crashAndStart(Kiosks.Edited.class);
        assertOnlyChangedAnswersAreLost();
        assertThat(kiosk().split("later")).isEqualTo(new Split(70, 30));
    }

    @Test
    void rollbackBeforeASnapshotGivesTheFirstAnswersAgain() {
        assertFirstAnswers();
        crashAndStart(Kiosks.Edited.class);
        assertThat(kiosk().calls()).isEqualTo(CALLS);

        crashAndStart(Kiosks.First.class);

        assertFirstAnswers();
    }

    @Test
    void unchangedCodeStillAnswersTheRetryOfAnOutcomeThatVaries() {
        assertThat(kiosk().stamp("order").fee()).isEqualTo(30);
        assertThatExceptionOfType(Closed.class).isThrownBy(() -> kiosk().open("order"));

        crashAndStart(Kiosks.First.class);

        assertThat(kiosk().stamp("order").fee()).isEqualTo(30);
        assertThatExceptionOfType(Closed.class).isThrownBy(() -> kiosk().open("order"));
        assertThat(kiosk().calls()).isEqualTo(2);
    }

    private void assertFirstAnswers() {
        assertThat(kiosk().count("order")).isOne();
        assertThat(kiosk().split("order")).isEqualTo(new Split(30, 70));
        assertThat(kiosk().total("order")).isEqualTo(new Total(258));
        assertThat(retyped().price("order")).isEqualTo(30);
        assertThat(retyped().deposit("order")).isEqualTo(new Total(30));
        assertThatIllegalStateException().isThrownBy(() -> kiosk().refund("order"));
        assertThatExceptionOfType(Declined.class)
                .isThrownBy(() -> kiosk().charge("order"))
                .matches(declined -> declined.missing == 30);
        assertThat(kiosk().calls()).isEqualTo(CALLS);
    }

    private void assertOnlyChangedAnswersAreLost() {
        Map<String, Consumer<String>> changed = Map.of(
                "kiosk.split", kiosk()::split,
                "kiosk.total", kiosk()::total,
                "kiosk.price", retyped()::price,
                "kiosk.refund", kiosk()::refund,
                "kiosk.charge", kiosk()::charge);
        changed.forEach((command, retry) -> assertThatExceptionOfType(OutcomeUnknownException.class)
                .as(command)
                .isThrownBy(() -> retry.accept("order"))
                .withMessageContainingAll(command, "was applied", "no longer available"));
        assertThat(kiosk().count("order")).isOne();
        assertThat(retyped().deposit("order")).isEqualTo(new NotedTotal(30, null));
        assertThat(kiosk().calls()).isEqualTo(CALLS);
    }

    private void crashAndStart(Class<?> build) {
        members.crash("n1");
        members.runs("n1", build).start("n1");
        members.awaitReady("n1");
    }

    private Kiosk kiosk() {
        return members.bean("n1", Kiosk.class);
    }

    private Retyped retyped() {
        return members.bean("n1", Retyped.class);
    }
}
