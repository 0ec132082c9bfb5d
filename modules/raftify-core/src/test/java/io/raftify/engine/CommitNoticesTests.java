package io.raftify.engine;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.FSMCaller;
import com.alipay.sofa.jraft.core.FSMCallerImpl;
import com.alipay.sofa.jraft.entity.LogId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class CommitNoticesTests {

    private static final int SLOTS = 16_384;

    private final List<Long> queued = new ArrayList<>();
    private final CommitNotices notices = new CommitNotices();
    private final FSMCaller waiter = notices.before(new FSMCallerImpl() {
        @Override
        public boolean hasAvailableCapacity(int required) {
            return queued.size() + required <= SLOTS;
        }

        @Override
        public boolean onCommitted(long index) {
            return queued.add(index);
        }
    });

    @Test
    void nearlyFullQueueGetsOnlyTheNewestNoticeOnceItHasRoom() {
        for (long index = 1; index <= 50_000; index++) {
            assertThat(waiter.hasAvailableCapacity(1)).isTrue();
            waiter.onCommitted(index);
        }
        assertThat(queued.size()).isBetween(SLOTS / 2, SLOTS - 2_000);

        queued.clear();
        notices.passOn();
        notices.passOn();

        assertThat(queued).containsExactly(50_000L);
    }

    @Test
    void noticesFollowTheStoreUntilItHasAnEntryOfTheAwaitedTerm() {
        notices.awaitStoreUntil(3);
        waiter.onCommitted(10);
        assertThat(queued).isEmpty();

        notices.stored(new LogId(5, 2));
        waiter.onCommitted(11);
        assertThat(queued).containsExactly(5L);

        notices.stored(new LogId(8, 4));
        waiter.onCommitted(12);
        assertThat(queued).containsExactly(5L, 11L, 12L);
    }
}
