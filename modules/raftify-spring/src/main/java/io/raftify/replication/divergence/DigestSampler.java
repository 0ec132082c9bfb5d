package io.raftify.replication.divergence;

import io.raftify.replication.state.StateDigests;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;

/**
 * Takes digests between the {@link Checkpoints}, as far as a {@link CpuBudget} allows: after every command for a tiny
 * state, once a second for a small one, and for any state when the log is idle. Members pick the same entries for the
 * last two kinds, so those are announced. Called while no command runs, by one thread at a time.
 */
public final class DigestSampler {

    private static final long TINY_VALUES = 2_000;
    private static final long SMALL_VALUES = 16_000;

    private final StateDigests digests;
    private final Checkpoints checkpoints;
    private final UnaryOperator<Map<String, byte[]>> filter;
    private final BiConsumer<Long, Map<String, byte[]>> recorder;
    private final CpuBudget inline = new CpuBudget();
    private final CpuBudget background = new CpuBudget();

    /** The number of values at the last capture. */
    private volatile long size;

    private long second;
    private long announcedIndex;

    /**
     * Creates a sampler.
     *
     * @param filter removes the digests that must not be announced
     * @param recorder receives every digest with its log index, on any thread
     */
    public DigestSampler(
            StateDigests digests,
            Checkpoints checkpoints,
            UnaryOperator<Map<String, byte[]>> filter,
            BiConsumer<Long, Map<String, byte[]>> recorder) {
        this.digests = digests;
        this.checkpoints = checkpoints;
        this.filter = filter;
        this.recorder = recorder;
    }

    /** A command was applied, and its caller has no answer yet. */
    public void applied(long index, long logTimeMillis) {
        if (size <= TINY_VALUES && inline.isAvailable()) {
            inline.spend(() -> {
                StateDigests.Captured state = capture();
                if (size <= TINY_VALUES) {
                    recorder.accept(index, state.digests());
                }
            });
        }
        if (logTimeMillis / 1_000 != second) {
            second = logTimeMillis / 1_000;
            if (size <= SMALL_VALUES) {
                announce(index);
            }
        }
    }

    /** Takes and announces a digest of the current state, unless that is done or has to wait. */
    public void announce(long index) {
        if (index != announcedIndex && background.isAvailable() && !checkpoints.isSampling()) {
            take(index);
        }
    }

    /** As {@link #announce}, regardless of the budget, because commands or queries wait for it. */
    public void announceNow(long index) {
        if (!checkpoints.has(index) && !checkpoints.isSampling()) {
            take(index);
        }
    }

    private void take(long index) {
        announcedIndex = index;
        background.spend(() -> {
            StateDigests.Captured state = capture();
            checkpoints.sample(index, () -> {
                Map<String, byte[]> fields = new LinkedHashMap<>();
                background.spend(() -> fields.putAll(state.digests()));
                recorder.accept(index, fields);
                return filter.apply(fields);
            });
        });
    }

    /** Records a last digest of a small state, regardless of the budget. */
    public void closing(long index) {
        if (size <= SMALL_VALUES) {
            recorder.accept(index, capture().digests());
        }
    }

    public long size() {
        return size;
    }

    /** Whether the state was small at the last capture. */
    public boolean isSmall() {
        return size <= SMALL_VALUES;
    }

    /** The state was replaced, and its announced digests withdrawn. */
    public void restored() {
        announcedIndex = 0;
    }

    /** The next commands may be the backlog of a switch, which a burst of digests would delay. */
    public void copied() {
        inline.drain();
    }

    private StateDigests.Captured capture() {
        StateDigests.Captured state = digests.capture();
        size = state.size();
        return state;
    }
}
