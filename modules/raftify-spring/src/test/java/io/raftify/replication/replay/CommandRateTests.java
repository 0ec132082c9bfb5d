package io.raftify.replication.replay;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CommandRateTests {

    @Test
    void rateStaysHighIntoTheNextWindowButNotAfterAPause() {
        CommandRate rate = new CommandRate();
        for (int i = 0; i < 200; i++) {
            assertThat(rate.isHighAt(1_000)).isFalse();
        }

        assertThat(rate.isHighAt(1_099)).isTrue();
        assertThat(rate.isHighAt(1_100)).isTrue();
        assertThat(rate.isHighAt(1_200)).isFalse();
    }
}
