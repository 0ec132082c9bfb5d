package io.raftify.member.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.member.consensus.ReplicaBacklog;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The reserve has 64 MiB, the last snapshot 24 MiB, the log 100 MiB and the table file 200 MiB. */
@NullMarked
class SnapshotSpaceTests {

    private static final int NEEDED = 64 + 24 + 100 + 450;

    private SnapshotSpace space = SnapshotSpace.UNKNOWN;
    private long refusals;

    private final SnapshotSchedule schedule = new SnapshotSchedule(1, 0, Duration.ZERO, new SnapshotSchedule.Room() {
        @Override
        public long left() {
            return Long.MAX_VALUE;
        }

        @Override
        public boolean isTakenByLog() {
            return false;
        }
    });
    private final BacklogRoom backlog = new BacklogRoom("n1", () -> space, () -> 0, Duration.ofSeconds(1));
    private final UnfitSnapshot unfit = new UnfitSnapshot("n1", () -> space, () -> refusals, schedule);

    @Test
    void backlogHasALimitOnlyWhileTheDiskIsShort() {
        assertThat(limitWith(NEEDED)).isEqualTo(ReplicaBacklog.NO_LIMIT);
        assertThat(limitWith(NEEDED - 1)).isLessThan(ReplicaBacklog.NO_LIMIT);
    }

    @Test
    void limitShrinksWithTheSpaceThatAnInstallLeaves() {
        assertThat(limitWith(64 + 24 + 450 + 50)).isEqualTo(50 << 20);
        assertThat(limitWith(64 + 24 + 450)).isEqualTo(8 << 20);
        assertThat(limitWith(0)).isEqualTo(8 << 20);
    }

    @Test
    void shortDiskWithoutTablesHasTheLeastLimit() {
        space = new SnapshotSpace((64 + 24 + 99) << 20, 64 << 20, 24 << 20, 100 << 20, 0);
        backlog.look();

        assertThat(backlog.limit()).isEqualTo(8 << 20);
    }

    @Test
    void diskThatCannotBeMeasuredIsShort() {
        backlog.look();

        assertThat(backlog.limit()).isEqualTo(8 << 20);
    }

    @Test
    void warningLastsFromARefusalUntilASnapshotIsStored() {
        assertThat(warningWith(30)).isNull();

        refuseSnapshot();
        assertThat(warningWith(30)).contains("needs up to " + NEEDED + " MiB", "has 30 MiB");
        assertThat(warningWith(40)).contains("has 40 MiB");

        schedule.written(schedule.position(), 0);
        assertThat(warningWith(40)).isNull();
    }

    @Test
    void addedSpaceEndsThePauseAfterAFailure() {
        refuseSnapshot();
        assertThat(warningWith(NEEDED - 1)).isNotNull();
        assertThat(schedule.isDue()).isFalse();

        assertThat(warningWith(NEEDED)).isNull();
        assertThat(schedule.isDue()).isTrue();
    }

    @Test
    void warningAsksForMoreIfTheEstimateWasTooLow() {
        refuseSnapshot();
        assertThat(warningWith(NEEDED)).isNull();

        refuseSnapshot();

        assertThat(warningWith(NEEDED))
                .contains("needs more than " + NEEDED + " MiB", "provide " + 2 * NEEDED + " MiB");
        assertThat(schedule.isDue()).isFalse();
    }

    private void refuseSnapshot() {
        schedule.applied(schedule.position().index() + 1, 1);
        refusals++;
        schedule.failed();
    }

    private long limitWith(long freeMebibytes) {
        measure(freeMebibytes);
        backlog.look();
        return backlog.limit();
    }

    private @Nullable String warningWith(long freeMebibytes) {
        measure(freeMebibytes);
        unfit.look();
        return unfit.warning();
    }

    private void measure(long freeMebibytes) {
        space = new SnapshotSpace(freeMebibytes << 20, 64 << 20, 24 << 20, 100 << 20, 200 << 20);
    }
}
