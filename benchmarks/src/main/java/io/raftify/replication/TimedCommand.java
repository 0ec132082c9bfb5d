package io.raftify.replication;

import io.raftify.benchmarks.rollback.Shape;
import io.raftify.replication.wire.CommandOutcome;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.List;
import java.util.SplittableRandom;

/** Applies one command of a {@link Shape} in batches, and adds up the CPU time of the applying thread. */
final class TimedCommand {

    interface Call {
        void run(int id, int other, boolean refuse);
    }

    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
    private static final long BATCH_NANOS = 5_000_000;

    private final ImmediateShop member;
    private final Call call;
    private final int entries;
    private final boolean halfThrow;
    private final SplittableRandom random;
    private final byte[] success;

    /** It is always even, so that exactly half of a batch can throw. */
    private int batchSize = 2;

    private long nanos;
    private long commands;

    TimedCommand(ImmediateShop member, Call call, int entries, boolean halfThrow, SplittableRandom random) {
        this.member = member;
        this.call = call;
        this.entries = entries;
        this.halfThrow = halfThrow;
        this.random = random;
        call.run(0, 0, false);
        success = member.node().lastAnswer();
    }

    /** Runs a batch that does not count, and doubles the size of the next one if it was short. */
    void warmUp() throws IOException {
        if (applyBatch() < BATCH_NANOS) {
            batchSize *= 2;
        }
    }

    void measure() throws IOException {
        nanos += applyBatch();
        commands += batchSize;
    }

    double microsPerCommand() {
        return nanos / 1e3 / commands;
    }

    private long applyBatch() throws IOException {
        ImmediateNode node = member.node();
        List<byte[]> batch = node.record(success, () -> {
            for (int i = 0; i < batchSize; i++) {
                call.run(random.nextInt(entries), random.nextInt(entries), throwsAt(i));
            }
        });
        byte[][] answers = new byte[batchSize][];
        long start = THREADS.getCurrentThreadCpuTime();
        for (int i = 0; i < batchSize; i++) {
            answers[i] = node.apply(batch.get(i));
        }
        long elapsed = THREADS.getCurrentThreadCpuTime() - start;
        for (int i = 0; i < batchSize; i++) {
            requireExpected(answers[i], throwsAt(i));
        }
        member.mergeIfDue();
        return elapsed;
    }

    private boolean throwsAt(int position) {
        return halfThrow && position % 2 == 1;
    }

    private static void requireExpected(byte[] answer, boolean refused) throws IOException {
        if (!refused) {
            ImmediateShop.requireSuccess(answer);
            return;
        }
        CommandOutcome outcome = CommandOutcome.parseFrom(answer);
        if (!outcome.getException().getMessage().equals(Shape.REFUSAL)) {
            throw new IllegalStateException("A measured command did not end with its own exception: " + outcome);
        }
    }
}
