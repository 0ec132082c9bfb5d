package io.raftify.member.apply;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class SnapshotScheduleTest {

    private static final int MEBIBYTE = 1 << 20;

    private final Disk disk = new Disk();

    private static final class Disk implements SnapshotSchedule.Room {
        private long left = Long.MAX_VALUE;
        private boolean takenByLog;

        @Override
        public long left() {
            return left;
        }

        @Override
        public boolean isTakenByLog() {
            return takenByLog;
        }
    }

    private static void apply(SnapshotSchedule schedule, int entries, int bytesEach) {
        long index = schedule.position().index();
        for (int i = 1; i <= entries; i++) {
            schedule.applied(index + i, bytesEach);
        }
    }

    @Test
    void a_postponed_one_is_due_when_the_log_reaches_its_limit_or_the_disk_fills() {
        SnapshotSchedule schedule = new SnapshotSchedule(1, 0, Duration.ZERO, disk);
        schedule.postpone(true);
        apply(schedule, 63, MEBIBYTE);
        assertThat(schedule.isDue()).isFalse();
        disk.left = 100L * MEBIBYTE;
        assertThat(schedule.isDue()).isTrue();
        disk.left = Long.MAX_VALUE;
        apply(schedule, 1, MEBIBYTE);
        assertThat(schedule.isDue()).isTrue();
    }

    @Test
    void one_is_due_after_so_many_entries_or_after_so_many_bytes() {
        SnapshotSchedule schedule = new SnapshotSchedule(100, 10 * MEBIBYTE, Duration.ZERO, disk);
        apply(schedule, 99, 10);
        assertThat(schedule.isDue()).isFalse();
        apply(schedule, 1, 10);
        assertThat(schedule.isDue()).isTrue();

        schedule.written(schedule.position(), 10);
        apply(schedule, 9, MEBIBYTE);
        assertThat(schedule.isDue()).isFalse();
        apply(schedule, 1, MEBIBYTE);
        assertThat(schedule.isDue()).isTrue();
    }

    @Test
    void the_log_becomes_as_large_as_the_last_snapshot_before_the_next_one() {
        SnapshotSchedule schedule = new SnapshotSchedule(2, MEBIBYTE, Duration.ZERO, disk);
        schedule.restored(50, 5 * MEBIBYTE);
        apply(schedule, 4, MEBIBYTE);
        assertThat(schedule.isDue()).isFalse();
        apply(schedule, 1, MEBIBYTE);
        assertThat(schedule.isDue()).isTrue();
    }

    @Test
    void many_small_entries_count_for_more_than_their_bytes() {
        SnapshotSchedule schedule = new SnapshotSchedule(2, MEBIBYTE, Duration.ZERO, disk);
        schedule.restored(50, MEBIBYTE);
        apply(schedule, 4095, 10);
        assertThat(schedule.isDue()).isFalse();
        apply(schedule, 1, 10);
        assertThat(schedule.isDue()).isTrue();
    }

    @Test
    void what_is_applied_while_one_is_written_counts_for_the_next() {
        SnapshotSchedule schedule = new SnapshotSchedule(10, 0, Duration.ZERO, disk);
        apply(schedule, 10, 10);
        SnapshotSchedule.Position taken = schedule.position();
        apply(schedule, 9, 10);
        schedule.written(taken, 10);
        assertThat(schedule.isDue()).isFalse();
        apply(schedule, 1, 10);
        assertThat(schedule.isDue()).isTrue();
    }

    @Test
    void with_both_numbers_zero_only_the_disk_makes_one_due() {
        SnapshotSchedule schedule = new SnapshotSchedule(0, 0, Duration.ZERO, disk);
        apply(schedule, 1000, MEBIBYTE);
        assertThat(schedule.isDue()).isFalse();
        disk.takenByLog = true;
        assertThat(schedule.isDue()).isTrue();
    }

    @Test
    void one_is_due_while_there_is_still_room_for_it_and_for_the_log_meanwhile() {
        SnapshotSchedule schedule = new SnapshotSchedule(0, 0, Duration.ZERO, disk);
        schedule.restored(50, 10 * MEBIBYTE);
        apply(schedule, 5, MEBIBYTE);
        disk.left = 26 * MEBIBYTE;
        assertThat(schedule.isDue()).isFalse();
        disk.left = 25 * MEBIBYTE;
        assertThat(schedule.isDue()).isTrue();
    }

    @Test
    void without_any_room_a_large_state_is_not_written_again_for_every_entry() {
        SnapshotSchedule schedule = new SnapshotSchedule(0, 0, Duration.ZERO, disk);
        schedule.restored(50, 80 * MEBIBYTE);
        disk.left = -1;
        apply(schedule, 9, MEBIBYTE);
        assertThat(schedule.isDue()).isFalse();
        apply(schedule, 1, MEBIBYTE);
        assertThat(schedule.isDue()).isTrue();
    }

    @Test
    void with_an_interval_one_is_due_when_it_has_passed_and_something_was_applied() {
        SnapshotSchedule schedule = new SnapshotSchedule(0, 0, Duration.ofNanos(1), disk);
        assertThat(schedule.isDue()).isFalse();
        apply(schedule, 1, 10);
        assertThat(schedule.isDue()).isTrue();

        schedule.written(schedule.position(), 10 * MEBIBYTE);
        assertThat(schedule.isDue()).isFalse();
        apply(schedule, 1, 10);
        assertThat(schedule.isDue()).isTrue();

        SnapshotSchedule hourly = new SnapshotSchedule(0, 0, Duration.ofHours(1), disk);
        apply(hourly, 1, 10);
        assertThat(hourly.isDue()).isFalse();
    }

    @Test
    void one_that_failed_is_not_tried_again_at_once() {
        SnapshotSchedule schedule = new SnapshotSchedule(1, 0, Duration.ZERO, disk);
        apply(schedule, 1, 10);
        assertThat(schedule.isDue()).isTrue();
        schedule.failed();
        apply(schedule, 1, 10);
        assertThat(schedule.isDue()).isFalse();
    }

    @Test
    void a_later_snapshot_ends_the_pause_so_that_a_full_disk_can_free_its_log() {
        SnapshotSchedule schedule = new SnapshotSchedule(0, 0, Duration.ZERO, disk);
        disk.takenByLog = true;
        apply(schedule, 1, 10);

        schedule.failed();
        assertThat(schedule.isDue()).isFalse();
        schedule.written(schedule.position(), 10);
        assertThat(schedule.isDue()).isTrue();

        schedule.failed();
        assertThat(schedule.isDue()).isFalse();
        schedule.restored(5, 10);
        assertThat(schedule.isDue()).isTrue();
    }
}
