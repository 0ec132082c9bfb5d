package io.raftify.member.progress;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.node.InvalidSettingException;
import io.raftify.storage.memory.InMemoryMemberStore;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TimingTests {

    private static final Timing DEFAULTS = Timing.of(Duration.ofSeconds(1));

    @ParameterizedTest
    @CsvSource({"PT0.3S, PT2.5S", "PT1S, PT2.5S", "PT4S, PT10S"})
    void patienceIsAtLeastTwoAndAHalfUnits(Duration electionTimeout, Duration shortest) {
        Timing timing = Timing.of(electionTimeout);

        assertThat(timing.withFirstPatience(shortest).firstPatience()).isEqualTo(timing.firstPatience());
        assertThatThrownBy(() -> timing.withFirstPatience(shortest.minusMillis(1)))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining("at least " + shortest.toMillis() + "ms");
    }

    @ParameterizedTest
    @CsvSource({"PT2.5S, PT80S", "PT30S, PT80S", "PT200S, PT200S"})
    void doublingStopsAtEightyUnitsOrAtAGreaterFirstPatience(Duration first, Duration longest) {
        assertThat(afterManyDoublings(first).nanos()).isEqualTo(longest.toNanos());
    }

    @Test
    void endlessPatienceDoesNotOverflow() {
        assertThat(afterManyDoublings(ChronoUnit.FOREVER.getDuration()).nanos())
                .isEqualTo(Duration.ofDays(365).toNanos());
    }

    @Test
    void memoryStorePassesItsTrial() {
        try (InMemoryMemberStore store = new InMemoryMemberStore()) {
            assertThat(Trial.run(store, () -> false).written()).isTrue();
        }
    }

    private static Patience afterManyDoublings(Duration first) {
        Patience patience = new Patience(DEFAULTS.withFirstPatience(first));
        for (int term = 1; term <= 10; term++) {
            patience.steppedAside(term);
        }
        return patience;
    }
}
