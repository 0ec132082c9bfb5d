package io.raftify.replication.undo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.node.StateSnapshot;
import io.raftify.replication.ReplicatedStateMachine;
import io.raftify.replication.StreamedState;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** A rollback restores a {@link StreamedState} in place, while an earlier snapshot of it is not written yet. */
@NullMarked
class SnapshotBesideRollbackTests {

    private static final int LINES = 3;
    private static final int MANY_LINES = 400_000;

    /** Commands only append, so a snapshot needs only the list and its length. */
    static class Ledger implements StreamedState {

        private List<Long> lines = new ArrayList<>();
        private volatile Runnable beforeWriting = () -> {};

        @ReplicatedCommand("ledger.append")
        public void append(long cents) {
            if (cents <= 0) {
                throw new IllegalArgumentException("The amount must be positive.");
            }
            lines.add(cents);
        }

        @ReplicatedQuery
        public List<Long> lines() {
            return lines;
        }

        @Override
        public StateSnapshot snapshot() {
            List<Long> fixed = lines;
            int length = fixed.size();
            Runnable hook = beforeWriting;
            return out -> {
                hook.run();
                DataOutputStream data = new DataOutputStream(out);
                for (long cents : fixed.stream().limit(length).toList()) {
                    data.writeLong(cents);
                }
            };
        }

        /** The emptied list is what a concurrent snapshot would see for a moment if this method refilled it. */
        @Override
        public void restore(InputStream in) throws IOException {
            lines.clear();
            lines = new ArrayList<>();
            DataInputStream data = new DataInputStream(new ByteArrayInputStream(in.readAllBytes()));
            while (data.available() > 0) {
                lines.add(data.readLong());
            }
        }
    }

    @Test
    void snapshotThatHasNotBegunKeepsItsLines() {
        Member.run(Ledger.class, member -> {
            StateSnapshot snapshot = fillAndCapture(member);

            fail(member);

            assertRestoresAllLines(member, bytesOf(snapshot));
        });
    }

    @Test
    void snapshotThatIsBeingWrittenKeepsItsLines() {
        Member.run(Ledger.class, member -> {
            CompletableFuture<Boolean> writes = new CompletableFuture<>();
            CompletableFuture<Boolean> mayContinue = new CompletableFuture<>();
            member.target().beforeWriting = () -> {
                writes.complete(true);
                mayContinue.join();
            };
            StateSnapshot snapshot = fillAndCapture(member);
            CompletableFuture<Thread> rollsBack = new CompletableFuture<>();
            member.target().beforeWriting = () -> rollsBack.complete(Thread.currentThread());
            FutureTask<byte[]> written = new FutureTask<>(() -> bytesOf(snapshot));
            Thread.startVirtualThread(written);
            writes.join();

            CompletableFuture<Void> failed = CompletableFuture.runAsync(() -> fail(member));
            await().until(() -> failed.isDone() || rollsBack.join().getState() == Thread.State.TIMED_WAITING);
            mayContinue.complete(true);

            failed.join();
            assertRestoresAllLines(member, written.get());
        });
    }

    @Test
    void rollbackDoesNotWaitUntilASlowTargetHasTheSnapshot() {
        Member.run(Ledger.class, member -> {
            member.target().lines.addAll(Collections.nCopies(MANY_LINES, 1L));
            StateSnapshot snapshot =
                    member.context().getBean(ReplicatedStateMachine.class).snapshot();
            SlowTarget target = new SlowTarget();
            FutureTask<Boolean> written = new FutureTask<>(() -> {
                snapshot.writeTo(target);
                return true;
            });
            Thread.startVirtualThread(written);
            await().until(() -> target.size() > MANY_LINES / 4);

            fail(member);

            assertThat(written).isNotDone();
            target.slow = false;
            assertThat(written.get()).isTrue();
            member.node().restore(target.toByteArray());
            assertThat(member.bean().lines()).hasSize(MANY_LINES);
        });
    }

    /** Takes about 100 KB a second. */
    private static final class SlowTarget extends ByteArrayOutputStream {

        volatile boolean slow = true;

        @Override
        @SuppressWarnings("UnsynchronizedOverridesSynchronized") // The test reads the size meanwhile.
        public void write(byte[] bytes, int offset, int length) {
            if (slow) {
                LockSupport.parkNanos(length * 10_000L);
            }
            super.write(bytes, offset, length);
        }
    }

    private static StateSnapshot fillAndCapture(Member<Ledger> member) {
        for (int cents = 1; cents <= LINES; cents++) {
            member.bean().append(cents);
        }
        return member.context().getBean(ReplicatedStateMachine.class).snapshot();
    }

    private static void fail(Member<Ledger> member) {
        assertThatIllegalArgumentException().isThrownBy(() -> member.bean().append(-5));
    }

    private static byte[] bytesOf(StateSnapshot snapshot) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        snapshot.writeTo(bytes);
        return bytes.toByteArray();
    }

    private static void assertRestoresAllLines(Member<Ledger> member, byte[] snapshot) throws IOException {
        assertThat(member.bean().lines()).hasSize(LINES);
        member.node().restore(snapshot);
        assertThat(member.bean().lines()).containsExactly(1L, 2L, 3L);
    }
}
