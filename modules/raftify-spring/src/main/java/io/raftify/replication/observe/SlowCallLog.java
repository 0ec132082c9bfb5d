package io.raftify.replication.observe;

import io.raftify.node.RaftNodeListener;
import io.raftify.replication.observe.Stalls.Stall;
import io.raftify.seam.TimingListener;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs where the time of a slow call went, at most once a second. Internal to raftify. */
public final class SlowCallLog implements CallObserver, TimingListener, RaftNodeListener {

    private static final Logger log = LoggerFactory.getLogger(SlowCallLog.class);
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int MAX_ACTIVITIES = 4;
    private static final String NO_LEADER = "without a leader";

    private final CommandWatch watch;
    private final long thresholdNanos;
    private final Consumer<ObservedCall> ending = this::ended;
    private final AtomicLong nextMessage = new AtomicLong(System.nanoTime());
    private final AtomicLong suppressed = new AtomicLong();
    private final BoundedLog output = new BoundedLog("raftify-slow-calls");
    private volatile Leader leader;

    private record Leader(@Nullable String id, long since) {}

    /** Creates a log that is still to be added to the member's listeners. A threshold of zero disables it. */
    public SlowCallLog(CommandWatch watch, Duration threshold, @Nullable String leaderId) {
        this.watch = watch;
        this.thresholdNanos = threshold.isZero() ? Long.MAX_VALUE : TimeUnit.NANOSECONDS.convert(threshold);
        this.leader = new Leader(leaderId, System.nanoTime());
    }

    @Override
    public Consumer<ObservedCall> started(ObservedCall call) {
        return ending;
    }

    @Override
    public void timed(TimingListener.Step step, long nanos) {
        if (nanos < Stalls.SHORTEST_NANOS) {
            return;
        }
        String activity = switch (step) {
            case FSYNC -> "in fsync";
            case SNAPSHOT_CAPTURE -> "capturing a snapshot";
            case SNAPSHOT_INSTALL -> "installing a snapshot";
            case COMMIT, APPLY, SNAPSHOT_WRITE -> null;
        };
        if (activity != null) {
            long now = System.nanoTime();
            watch.stalls().add(new Stall(activity, now - nanos, now));
        }
    }

    @Override
    public void leaderChanged(long term, @Nullable String leaderId) {
        Leader before = leader;
        long now = System.nanoTime();
        leader = new Leader(leaderId, now);
        if (before.id() == null) {
            watch.stalls().add(new Stall(NO_LEADER, before.since(), now));
        }
    }

    private void ended(ObservedCall call) {
        long nanos = call.isBesideCommands() ? call.nanosUntilAnswered() : call.nanos();
        if (nanos < thresholdNanos || !log.isWarnEnabled()) {
            return;
        }
        long now = System.nanoTime();
        long next = nextMessage.get();
        if (now - next < 0 || !nextMessage.compareAndSet(next, now + PAUSE_NANOS)) {
            suppressed.incrementAndGet();
            return;
        }
        long others = suppressed.getAndSet(0);
        String causes = causes(call.start() + call.nanosUntilPrepared(), call.start() + call.nanosUntilAnswered());
        boolean longQuery =
                causes.contains(CommandWatch.WAITING) || (!call.isCommand() && nanos > 2 * call.nanosUntilAnswered());
        String line = String.format(
                "Slow %s '%s' took %s (outcome %s, leader %s): %s.%s%s%s",
                call.isCommand() ? "command" : "query",
                call.name(),
                millis(call.nanos()),
                call.outcome().name().toLowerCase(Locale.ROOT),
                Objects.requireNonNullElse(leader.id(), "unknown"),
                phases(call),
                causes,
                longQuery ? " " + CommandWatch.ADVICE : "",
                others == 0 ? "" : " Slow calls not logged since the last message: " + others + ".");
        // Blocked log output may be the very reason why the call was slow.
        if (!output.write(() -> log.warn("{}", line))) {
            suppressed.addAndGet(others + 1);
        }
    }

    private static String phases(ObservedCall call) {
        String waiting = millis(call.nanosUntilAnswered() - call.nanosUntilPrepared());
        String rest = millis(call.nanos() - call.nanosUntilAnswered());
        return call.isCommand()
                ? millis(call.nanosUntilPrepared()) + " to serialize, " + waiting + " to commit and apply, " + rest
                        + " to read the result"
                : waiting + " waiting for the state, " + rest + " in the method";
    }

    private String causes(long from, long to) {
        List<Stall> stalls = new ArrayList<>(watch.stalls().latest());
        Stall current = watch.currentStall();
        if (current != null) {
            stalls.add(current);
        }
        Leader known = leader;
        if (known.id() == null) {
            stalls.add(new Stall(NO_LEADER, known.since(), to));
        }
        Map<String, Long> byActivity = new HashMap<>();
        for (Stall stall : stalls) {
            long overlap = Math.min(stall.to() - from, to - from) - Math.max(stall.from() - from, 0);
            if (overlap >= Stalls.SHORTEST_NANOS) {
                byActivity.merge(stall.activity(), overlap, Long::sum);
            }
        }
        return byActivity.isEmpty()
                ? ""
                : byActivity.entrySet().stream()
                        .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                        .limit(MAX_ACTIVITIES)
                        .map(each -> millis(each.getValue()) + " " + each.getKey())
                        .collect(Collectors.joining(", ", " While it waited, this member spent ", "."));
    }

    private static String millis(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(nanos) + " ms";
    }
}
