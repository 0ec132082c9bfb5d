package io.raftify.member.calls;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class KeyCleanupTests {

    @Test
    void idleBatchesGrowOnlyWhileTheyAreAppliedAndKeysRemain() {
        assertThat(KeyCleanup.nextBatch(0, 0, 5_000)).isOne();
        assertThat(KeyCleanup.nextBatch(16, 17, 5_000)).isEqualTo(32);
        assertThat(KeyCleanup.nextBatch(64, 64, 5_000)).isEqualTo(64);
        assertThat(KeyCleanup.nextBatch(16, 0, 5_000)).isOne();
        assertThat(KeyCleanup.nextBatch(16, 16, 0)).isZero();
    }

    @Test
    void busyLeaderAppendsOnlyAFewEntriesForKeysThatAreLongOverdue() {
        assertThat(KeyCleanup.nextBatch(64, 500, 5_000)).isZero();
        assertThat(KeyCleanup.nextBatch(64, 500, 60_000)).isBetween(1, 4);
    }
}
