package io.raftify.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class BacklogBytesTests {

    private static final long MEGABYTE = 1_000_000;

    private final List<Long> read = new ArrayList<>();

    private BacklogBytes ofEntriesWith(long bytes) {
        return new BacklogBytes(index -> {
            read.add(index);
            return bytes;
        });
    }

    @Test
    void countsOnlyEntriesThatAreCommittedAndUndelivered() {
        BacklogBytes backlog = ofEntriesWith(MEGABYTE);

        assertThat(backlog.exceed(8 * MEGABYTE, 100, 108)).isFalse();
        assertThat(backlog.exceed(8 * MEGABYTE, 100, 109)).isTrue();
        assertThat(backlog.exceed(8 * MEGABYTE, 101, 109)).isFalse();
        assertThat(backlog.exceed(8 * MEGABYTE, 101, 500)).isTrue();
        assertThat(backlog.exceed(8 * MEGABYTE, 495, 500)).isFalse();
    }

    @Test
    void readsNoEntryTwiceAndNoneBeyondTheLimit() {
        BacklogBytes backlog = ofEntriesWith(MEGABYTE);

        assertThat(backlog.exceed(2 * MEGABYTE, 10, 500)).isTrue();
        assertThat(backlog.exceed(2 * MEGABYTE, 10, 600)).isTrue();
        assertThat(backlog.exceed(2 * MEGABYTE, 11, 600)).isTrue();

        assertThat(read).containsExactly(11L, 12L, 13L, 14L);
    }

    @Test
    void countsManySmallEntriesOverSeveralCalls() {
        BacklogBytes backlog = ofEntriesWith(100);

        assertThat(backlog.exceed(MEGABYTE, 0, 20_000)).isFalse();
        assertThat(read).hasSize(BacklogBytes.ENTRIES_PER_CALL);
        assertThat(backlog.exceed(MEGABYTE, 0, 20_000)).isFalse();
        assertThat(backlog.exceed(MEGABYTE, 0, 20_000)).isTrue();
        assertThat(backlog.exceed(MEGABYTE, 10_000 + BacklogBytes.RUN_BYTES / 100, 20_000))
                .isFalse();
    }

    @Test
    void memberWithNothingToApplyIsNeverHeldBack() {
        BacklogBytes backlog = ofEntriesWith(MEGABYTE);
        assertThat(backlog.exceed(2 * MEGABYTE, 10, 500)).isTrue();

        assertThat(backlog.exceed(2 * MEGABYTE, 10, 10)).isFalse();
    }
}
