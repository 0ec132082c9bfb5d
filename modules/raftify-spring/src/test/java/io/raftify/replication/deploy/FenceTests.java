package io.raftify.replication.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class FenceTests {

    private final Exposure exposure = new Exposure();
    private final Fence fence = exposure.fence();

    @Test
    void closedFenceLetsOutOnlyWhatWasShownBefore() {
        run(5);
        assertThat(exposure.release(5)).isTrue();
        assertThat(fence.closeAfter(5)).isTrue();
        assertThat(exposure.releaseState(false, Duration.ZERO)).isTrue();

        run(6);

        assertThat(exposure.release(5)).isTrue();
        assertThat(exposure.release(6)).isFalse();
        assertThat(exposure.releaseState(false, Duration.ZERO)).isFalse();
        assertThat(exposure.awaitCommandsSoFar(0, 6, Duration.ZERO)).isFalse();

        fence.open();
        assertThat(exposure.awaitCommandsSoFar(0, 6, Duration.ZERO)).isTrue();
    }

    @Test
    void fenceStaysOpenIfAQueryHasSeenALaterCommand() {
        run(5);
        assertThat(exposure.release(5)).isTrue();
        run(6);
        assertThat(exposure.releaseState(true, Duration.ZERO)).isTrue();

        assertThat(fence.closeAfter(5)).isFalse();

        assertThat(exposure.release(7)).isTrue();
    }

    private void run(long command) {
        exposure.running(command);
        exposure.changing();
    }
}
