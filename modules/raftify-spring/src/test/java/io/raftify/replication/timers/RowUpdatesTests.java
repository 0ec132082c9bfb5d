package io.raftify.replication.timers;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftify.node.CommittedCommand;
import io.raftify.node.StateTables;
import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.wire.TaskChanges;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The test plays the runner's thread, and decides when time passes and when an entry is committed. */
@NullMarked
class RowUpdatesTests {

    private final ManualThread thread = new ManualThread();
    private final Proposals proposals = new Proposals();
    private final RowUpdates updates = new RowUpdates(proposals, thread);
    private int rows;

    @AfterEach
    void stop() {
        thread.shutdownNow();
    }

    /** Each completion is a turn of its own, as when the effects end one by one. */
    private CompletableFuture<Boolean> complete(boolean urgent) {
        rows++;
        CompletableFuture<Boolean> committed = updates.complete(TimerRow.of("task", "key" + rows, 0, rows), urgent);
        thread.runQueued();
        return committed;
    }

    private void completeWithoutHurry(int count) {
        for (int i = 0; i < count; i++) {
            assertThat(complete(false)).isNotDone();
        }
    }

    @Test
    void aCompletionDoesNotWaitWhileNothingIsInFlight() {
        CompletableFuture<Boolean> first = complete(false);
        proposals.entries.get(0).complete(0L);
        thread.runQueued();
        completeWithoutHurry(1);

        assertThat(first).isCompletedWithValue(true);
        assertThat(proposals.sizes).containsExactly(1, 1);
    }

    @Test
    void completionsShareAnEntryForAMomentAndEndOnlyWithItsCommit() {
        completeWithoutHurry(10);
        CompletableFuture<Boolean> last = complete(false);
        assertThat(proposals.sizes).containsExactly(1);

        thread.passTime();
        assertThat(proposals.sizes).containsExactly(1, 10);

        proposals.entries.get(0).complete(0L);
        thread.runQueued();
        assertThat(last).isNotDone();
        proposals.entries.get(1).complete(0L);
        thread.runQueued();
        assertThat(last).isCompletedWithValue(true);
    }

    @Test
    void aFullEntryDoesNotWait() {
        completeWithoutHurry(1 + 32 + 2);
        assertThat(proposals.sizes).containsExactly(1, 32);

        thread.passTime();
        assertThat(proposals.sizes).containsExactly(1, 32, 2);
    }

    @Test
    void anUrgentCompletionTakesTheWaitingOnesAlong() {
        completeWithoutHurry(4);

        assertThat(complete(true)).isNotDone();

        assertThat(proposals.sizes).containsExactly(1, 4);
    }

    private static final class Proposals implements TaskProposer {
        final List<Integer> sizes = new ArrayList<>();
        final List<CompletableFuture<Long>> entries = new ArrayList<>();

        @Override
        public CompletableFuture<?> propose(ReplicatedMethod command, @Nullable Object[] arguments) {
            try {
                sizes.add(TaskChanges.parseFrom(Base64.getDecoder().decode(String.valueOf(arguments[0])))
                        .getChangesCount());
            } catch (InvalidProtocolBufferException malformed) {
                throw new AssertionError(malformed);
            }
            CompletableFuture<Long> entry = new CompletableFuture<>();
            entries.add(entry);
            return entry;
        }

        @Override
        public @Nullable String heldBack(ReplicatedMethod command) {
            return null;
        }
    }

    private static final class ManualThread extends ScheduledThreadPoolExecutor {

        private record Delayed(Runnable task, ScheduledFuture<?> handle) {}

        private final Queue<Runnable> queued = new ArrayDeque<>();
        private final List<Delayed> delayed = new ArrayList<>();

        ManualThread() {
            super(1);
        }

        @Override
        public void execute(Runnable task) {
            queued.add(task);
        }

        @Override
        public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
            ScheduledFuture<?> handle = super.schedule(() -> {}, 1, TimeUnit.DAYS);
            delayed.add(new Delayed(task, handle));
            return handle;
        }

        void passTime() {
            delayed.stream().filter(each -> !each.handle().isCancelled()).forEach(each -> queued.add(each.task()));
            delayed.clear();
            runQueued();
        }

        void runQueued() {
            while (!queued.isEmpty()) {
                queued.remove().run();
            }
        }
    }
}
