package io.raftify.replication.divergence;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.replication.encoding.format.CborFormat;
import io.raftify.replication.state.ApplicationState;
import io.raftify.replication.state.StateDigests;
import io.raftify.replication.wire.Checkpoint;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class CheckpointsTests {

    private final Divergence divergence = new Divergence(reason -> {}, () -> {});
    private final Checkpoints checkpoints = checkpoints(divergence);

    private static Checkpoints checkpoints(Divergence divergence) {
        ApplicationState state = new ApplicationState(new CborFormat());
        state.begin(List.of());
        return new Checkpoints(new StateDigests(state), divergence, Runnable::run);
    }

    private static List<Long> taken(Divergence divergence) {
        return divergence.digests().getCheckpointsList().stream()
                .map(Checkpoint::getIndex)
                .toList();
    }

    @Test
    void oneIsTakenAfterTheFirstEntryOfEveryThousandThatReachesTheBeansAndTheNewestFourAreKept() {
        for (long index : new long[] {1, 999, 1_003, 1_999, 2_000, 2_001, 3_500, 4_000, 5_000}) {
            checkpoints.applied(index);
        }

        assertThat(taken(divergence)).containsExactly(2_000L, 3_500L, 4_000L, 5_000L);
    }

    @Test
    void aLargeStateIsHashedMoreRarelyForAsLongAsItIsLarge() {
        assertThat(Checkpoints.following(1_000, 16_000)).isEqualTo(2_000);
        assertThat(Checkpoints.following(1_000, 250_000)).isEqualTo(16_000);
        assertThat(Checkpoints.following(16_000, 250_000)).isEqualTo(32_000);
        assertThat(Checkpoints.following(16_000, 16_000)).isEqualTo(17_000);
    }

    @Test
    void aRestoredMemberTakesThemAfterTheSameEntries() throws IOException {
        checkpoints.applied(7_000);
        Divergence ofTheRestored = new Divergence(reason -> {}, () -> {});
        Checkpoints restored = checkpoints(ofTheRestored);

        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        checkpoints.write(new DataOutputStream(bytes));
        restored.read(new DataInputStream(new ByteArrayInputStream(bytes.toByteArray())))
                .run();
        restored.applied(7_999);
        restored.applied(8_000);

        assertThat(taken(ofTheRestored)).containsExactly(8_000L);
    }
}
