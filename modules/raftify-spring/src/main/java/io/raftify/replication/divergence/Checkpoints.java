package io.raftify.replication.divergence;

import com.google.protobuf.ByteString;
import io.raftify.replication.state.LibraryState;
import io.raftify.replication.state.StateDigests;
import io.raftify.replication.wire.Checkpoint;
import io.raftify.replication.wire.DigestReport;
import io.raftify.replication.wire.FieldDigest;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Takes a digest of each field at the same entries as every other member: after the first one in each thousand of the log that
 * reaches the beans. Commands wait while the state is captured, and not while it is hashed; a large state is captured more rarely, so
 * that it never costs more than capturing {@value #VALUES_PER_ENTRY} values for each entry.
 */
public final class Checkpoints implements LibraryState {

    static final long INTERVAL = 1_000;
    static final long VALUES_PER_ENTRY = 16;
    private static final int KEPT = 4;

    /** Enough to overlap with the samples of a peer, which arrive once a second. */
    private static final int KEPT_SAMPLES = 12;

    private final StateDigests digests;
    private final Divergence divergence;
    private final Executor hashing;
    private final AtomicBoolean underWay = new AtomicBoolean();

    /** Guarded by this. */
    private final Deque<Checkpoint> newest = new ArrayDeque<>();

    /** Guarded by this. */
    private final Deque<Checkpoint> samples = new ArrayDeque<>();

    private volatile boolean sampling;
    private volatile Supplier<Set<String>> bySize = Set::of;

    /** Asks for a mark instead of a checkpoint, and returns whether the members compare by marks. */
    private volatile BooleanSupplier marks = () -> false;

    /** The number of values at the last capture. */
    private volatile long size;

    /** How often the state was replaced by another one. Guarded by this. */
    private long replaced;

    /** Digests are taken after the first entry from here on. */
    private long next = INTERVAL;

    /**
     * @param divergence is given the newest digests
     * @param hashing is given one task at a time
     */
    public Checkpoints(StateDigests digests, Divergence divergence, Executor hashing) {
        this.digests = digests;
        this.divergence = divergence;
        this.hashing = hashing;
    }

    /** From now on, also announces the sizes of the fields whose digests some member cannot compare. */
    public void compareSizesFor(PeerVersions versions) {
        bySize = versions::uncompared;
    }

    public void preferMarks(BooleanSupplier request) {
        marks = request;
    }

    boolean requestMark() {
        return marks.getAsBoolean();
    }

    /** Captures the state, and remembers its size. */
    StateDigests.Captured capture() {
        StateDigests.Captured state = digests.capture();
        size = state.size();
        return state;
    }

    long size() {
        return size;
    }

    /** An entry was applied. */
    public void applied(long index) {
        applied(index, (at, fields) -> {});
    }

    /** An entry was replayed, and the state is not verified yet: keeps the schedule, but announces nothing. */
    public void skip(long index) {
        if (index >= next) {
            next = following(index, capture().size());
        }
    }

    /** An entry was applied. If digests are due, the recorder gets them too, on another thread. */
    public void applied(long index, BiConsumer<Long, Map<String, byte[]>> recorder) {
        if (index < next) {
            return;
        }
        if (requestMark()) {
            next = following(index, size);
            return;
        }
        StateDigests.Captured state = capture();
        next = following(index, state.size());
        long of = replacements();
        Map<String, Long> sizes = digests.sizes(bySize.get());
        // Members compare what they have in common, so one that is behind leaves one out.
        if (underWay.compareAndSet(false, true)) {
            hashing.execute(() -> {
                try {
                    Map<String, byte[]> fields = state.digests();
                    recorder.accept(index, fields);
                    add(of, index, fields, sizes, newest, KEPT);
                } finally {
                    underWay.set(false);
                }
            });
        }
    }

    boolean isSampling() {
        return sampling;
    }

    /** Computes digests outside the schedule on the hashing thread, and announces them. */
    void sample(long index, Supplier<Map<String, byte[]>> fields) {
        long of = replacements();
        Map<String, Long> sizes = digests.sizes(bySize.get());
        sampling = true;
        hashing.execute(() -> {
            try {
                add(of, index, fields.get(), sizes, samples, KEPT_SAMPLES);
            } finally {
                sampling = false;
            }
        });
    }

    private synchronized long replacements() {
        return replaced;
    }

    private synchronized void add(
            long of, long index, Map<String, byte[]> fields, Map<String, Long> sizes, Deque<Checkpoint> to, int kept) {
        if (of != replaced) {
            return;
        }
        Checkpoint.Builder taken = Checkpoint.newBuilder().setIndex(index);
        fields.forEach((field, digest) ->
                taken.addFields(FieldDigest.newBuilder().setField(field).setDigest(ByteString.copyFrom(digest))));
        sizes.forEach((field, size) -> {
            if (fields.containsKey(field)) {
                byte[] bytes = ByteBuffer.allocate(Long.BYTES).putLong(size).array();
                taken.addFields(FieldDigest.newBuilder()
                        .setField(field + PeerVersions.SIZE)
                        .setDigest(ByteString.copyFrom(bytes)));
            }
        });
        to.add(taken.build());
        if (to.size() > kept) {
            to.remove();
        }
        Map<Long, Checkpoint> byIndex = new TreeMap<>();
        Stream.concat(samples.stream(), newest.stream()).forEach(each -> byIndex.put(each.getIndex(), each));
        divergence.taken(
                DigestReport.newBuilder().addAllCheckpoints(byIndex.values()).build());
    }

    /** Withdraws the announced digests, because their state is discarded. */
    public synchronized void withdraw() {
        forget();
        divergence.withdraw();
    }

    private synchronized void forget() {
        // Of the state that was replaced; nobody takes the ones of this state again.
        newest.clear();
        samples.clear();
        replaced++;
    }

    /**
     * Where the next ones are due.
     *
     * @param values how many there were after the entry, the same on every member
     */
    static long following(long index, long values) {
        long interval = INTERVAL;
        while (interval * VALUES_PER_ENTRY < values) {
            interval *= 2;
        }
        return (index / interval + 1) * interval;
    }

    @Override
    public String name() {
        return "checkpoints";
    }

    @Override
    public void write(DataOutputStream out) throws IOException {
        out.writeLong(next);
    }

    @Override
    public Runnable read(DataInputStream in) throws IOException {
        long readNext = in.readLong();
        return () -> {
            next = readNext;
            forget();
        };
    }
}
