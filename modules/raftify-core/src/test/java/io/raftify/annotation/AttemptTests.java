package io.raftify.annotation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class AttemptTests {

    @Test
    void equalAttemptsKeepTheirOwnPositionAndNumber() {
        Attempt first = Attempt.of("id", 2, 30, 1);
        Attempt second = Attempt.of("id", 2, 31, 2);
        Attempt constructed = new Attempt("id", 2);

        assertThat(first).isEqualTo(second).isEqualTo(constructed);
        assertThat(List.of(first, second))
                .map(each -> each.position() + " " + each.number())
                .containsExactly("30 1", "31 2");
        assertThatThrownBy(constructed::position).hasMessageContaining("Attempt.of");
    }

    @Test
    void detailsAreCollectedWithTheirAttempt() {
        WeakReference<AttemptDetails> details = new WeakReference<>(AttemptDetails.of(Attempt.of("id", 2, 30, 1)));

        await().atMost(Duration.ofMinutes(1)).until(() -> {
            System.gc();
            return Attempt.of("other", 2, 31, 1).number() == 1 && details.refersTo(null);
        });
    }
}
