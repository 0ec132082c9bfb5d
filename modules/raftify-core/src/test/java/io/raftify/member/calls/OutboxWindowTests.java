package io.raftify.member.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.transport.grpc.StreamLimits;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
class OutboxWindowTests {

    private static final int COMMANDS = 5_000;

    @ParameterizedTest
    @ValueSource(ints = {100, 16 << 10, 1 << 20})
    void openCommandsStayBelowTheLimitAtWhichTheLeaderStopsReading(int size) {
        Outbox outbox = new Outbox("follower", () -> "leader", peer -> false);
        List<Runnable> answers = new ArrayList<>();

        for (int i = 0; i < COMMANDS; i++) {
            outbox.add(new Outbox.Slot(size, (leader, done) -> answers.add(done)));
        }

        int open = answers.size();
        assertThat(open).isPositive().isLessThan(StreamLimits.maxOpenCalls());
        assertThat((long) open * size).isLessThan(StreamLimits.maxOpenPayloadBytes(open));

        answers.get(0).run();
        assertThat(answers).hasSize(open + 1);
    }
}
