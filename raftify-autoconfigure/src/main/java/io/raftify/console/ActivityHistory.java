package io.raftify.console;

import io.raftify.console.LatencyHistogram.Summary;
import io.raftify.internal.DaemonThreads;
import io.raftify.node.NodeStatus;
import io.raftify.replication.CommandListener;
import io.raftify.replication.observe.CallObserver;
import io.raftify.replication.observe.ObservedCall;
import io.raftify.seam.InternalNode;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Throughput and latency of the last five minutes, so that the console shows what happened before it was opened. */
public final class ActivityHistory implements CallObserver, AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(ActivityHistory.class);
    private static final int PERIOD_SECONDS = 2;
    private static final int SAMPLES = 150;

    private final InternalNode node;
    private final Maintenance maintenance;
    private final LatencyHistogram commands = new LatencyHistogram();
    private final LatencyHistogram queries = new LatencyHistogram();
    private final LatencyHistogram fsyncs = new LatencyHistogram();
    private final LatencyHistogram commits = new LatencyHistogram();
    private final LatencyHistogram applies = new LatencyHistogram();
    private final AtomicLong failed = new AtomicLong();
    private final Consumer<ObservedCall> recording = this::record;
    private final Deque<Sample> samples = new ArrayDeque<>();
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("raftify-console"));
    private final long created = System.nanoTime();
    private long lastSample = created;

    /**
     * One period.
     *
     * @param time its end, as of {@link #now()}
     * @param failed calls per second that were rejected or have an unknown outcome
     */
    record Sample(
            long time,
            long commitIndex,
            boolean hasLeader,
            double failed,
            Summary commands,
            Summary queries,
            Summary fsync,
            Summary commit,
            Summary apply) {}

    public ActivityHistory(InternalNode node) {
        this.node = node;
        this.maintenance = new Maintenance(node, this::now);
    }

    public void start() {
        node.addTimingListener((step, nanos) -> {
            switch (step) {
                case FSYNC -> fsyncs.record(nanos);
                case COMMIT -> commits.record(nanos);
                case APPLY -> applies.record(nanos);
                default -> {}
            }
        });
        Future<?> unused = timer.scheduleWithFixedDelay(this::sample, PERIOD_SECONDS, PERIOD_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    public Consumer<ObservedCall> started(ObservedCall call) {
        return recording;
    }

    private void record(ObservedCall call) {
        (call.isCommand() ? commands : queries).record(call.nanos());
        if (call.outcome() == CommandListener.Outcome.REJECTED || call.outcome() == CommandListener.Outcome.UNKNOWN) {
            failed.incrementAndGet();
        }
    }

    private void sample() {
        try {
            add(node.status());
            maintenance.observe();
        } catch (RuntimeException failure) {
            log.debug("The console skips one sample", failure);
        }
    }

    private synchronized void add(NodeStatus status) {
        long nanos = System.nanoTime();
        double seconds = (nanos - lastSample) / 1e9;
        lastSample = nanos;
        if (samples.size() == 1 && !samples.getFirst().hasLeader()) {
            samples.clear(); // Startup is not an outage.
        } else if (samples.size() == SAMPLES) {
            samples.removeFirst();
        }
        samples.addLast(new Sample(
                now(),
                status.commitIndex(),
                status.leaderId() != null,
                failed.getAndSet(0) / seconds,
                commands.drain(seconds),
                queries.drain(seconds),
                fsyncs.drain(seconds),
                commits.drain(seconds),
                applies.drain(seconds)));
    }

    /** Milliseconds on a monotonic clock. */
    long now() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - created);
    }

    Maintenance.Plan plan() {
        return maintenance.observe();
    }

    /** Oldest first. */
    synchronized List<Sample> samples() {
        return List.copyOf(samples);
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
