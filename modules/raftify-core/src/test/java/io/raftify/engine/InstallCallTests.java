package io.raftify.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.transport.CallFailure;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class InstallCallTests {

    private static final CallFailure RESET = new CallFailure(CallFailure.Kind.UNKNOWN, "reset");
    private static final CallFailure FULL = new CallFailure(CallFailure.Kind.REFUSED, "its disk is full");

    @Test
    void memberThatRefusesAfterAResetDoesNotHoldTheSnapshotUntilTheTimeout() {
        AtomicInteger attempts = new AtomicInteger();
        CompletableFuture<CallFailure> ended = new CompletableFuture<>();

        new InstallCall(
                        (left, callback) -> callback.complete(null, attempts.incrementAndGet() == 1 ? RESET : FULL),
                        () -> true,
                        Duration.ofHours(1),
                        (answer, failure) -> ended.complete(failure))
                .send();

        assertThat(ended).succeedsWithin(Duration.ofMinutes(1)).isEqualTo(FULL);
        assertThat(attempts).hasValueGreaterThan(1);
    }
}
