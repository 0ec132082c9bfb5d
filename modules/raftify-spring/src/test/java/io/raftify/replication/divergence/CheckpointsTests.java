package io.raftify.replication.divergence;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.replication.encoding.format.CborFormat;
import io.raftify.replication.state.ApplicationState;
import io.raftify.replication.state.StateDigests;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CheckpointsTests {

    private final Checkpoints checkpoints = checkpoints();

    private static Checkpoints checkpoints() {
        return new Checkpoints(digests(), Runnable::run);
    }

    private static StateDigests digests() {
        ApplicationState state = new ApplicationState(new CborFormat());
        state.begin(List.of());
        return new StateDigests(state);
    }

    /** Applies the entries, and returns those after which digests were taken. */
    private static List<Long> taken(Checkpoints checkpoints, long... indexes) {
        List<Long> taken = new ArrayList<>();
        for (long index : indexes) {
            checkpoints.applied(index, (at, fields) -> taken.add(at));
        }
        return taken;
    }

    @Test
    void oneIsTakenAfterTheFirstEntryOfEveryThousandThatReachesTheBeans() {
        assertThat(taken(checkpoints, 1, 999, 1_003, 1_999, 2_000, 2_001, 3_500, 4_000, 5_000))
                .containsExactly(1_003L, 2_000L, 3_500L, 4_000L, 5_000L);
    }

    @Test
    void aLargeStateIsHashedMoreRarelyForAsLongAsItIsLarge() {
        assertThat(Checkpoints.following(1_000, 16_000)).isEqualTo(2_000);
        assertThat(Checkpoints.following(1_000, 250_000)).isEqualTo(16_000);
        assertThat(Checkpoints.following(16_000, 250_000)).isEqualTo(32_000);
        assertThat(Checkpoints.following(16_000, 16_000)).isEqualTo(17_000);
    }

    @Test
    void aSnapshotSaysWhetherItsDigestsIgnoreSharing() throws IOException {
        for (boolean ignores : new boolean[] {false, true}) {
            StateDigests written = digests();
            written.ignoreSharing(ignores);
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            new Checkpoints(written, Runnable::run).write(new DataOutputStream(bytes));
            StateDigests read = digests();
            read.ignoreSharing(!ignores);
            Checkpoints restored = new Checkpoints(read, Runnable::run);

            restored.read(new DataInputStream(new ByteArrayInputStream(bytes.toByteArray())))
                    .run();

            assertThat(bytes.size()).isEqualTo(ignores ? 2 * Long.BYTES : Long.BYTES);
            assertThat(read.ignoresSharing()).isEqualTo(ignores);
            assertThat(taken(restored, 999, 1_000)).containsExactly(1_000L);
        }
    }

    @Test
    void aRestoredMemberTakesThemAfterTheSameEntries() throws IOException {
        assertThat(taken(checkpoints, 7_000)).containsExactly(7_000L);
        Checkpoints restored = checkpoints();

        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        checkpoints.write(new DataOutputStream(bytes));
        restored.read(new DataInputStream(new ByteArrayInputStream(bytes.toByteArray())))
                .run();

        assertThat(taken(restored, 7_999, 8_000)).containsExactly(8_000L);
    }
}
