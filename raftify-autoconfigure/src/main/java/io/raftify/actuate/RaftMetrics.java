package io.raftify.actuate;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.raftify.node.RaftNodeListener;
import io.raftify.node.RepairEvent;
import io.raftify.node.Role;
import io.raftify.seam.InternalNode;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * What a member counts about itself.
 *
 * <table>
 * <caption>Meters</caption>
 * <tr><th>name</th><th>type</th><th>tags</th><th>meaning</th></tr>
 * <tr><td>{@value #TERM}</td><td>gauge</td><td></td><td>the current term</td></tr>
 * <tr><td>{@value #ROLE}</td><td>gauge</td><td>{@code role}: leader, follower, …</td><td>1 for the role the member is
 * in, 0 for the others</td></tr>
 * <tr><td>{@value #COMMIT_INDEX}</td><td>gauge</td><td></td><td>the last entry known to be committed</td></tr>
 * <tr><td>{@value #APPLIED_INDEX}</td><td>gauge</td><td></td><td>the last entry applied to the beans</td></tr>
 * <tr><td>{@value #PARKED}</td><td>gauge</td><td></td><td>1 while the member waits for a build of the application that knows
 * the next entry, else 0</td></tr>
 * <tr><td>{@value #DISK_FULL}</td><td>gauge</td><td></td><td>1 while the member takes no entries because its disk is short of
 * room, else 0</td></tr>
 * <tr><td>{@value #SNAPSHOT_FAILURES}</td><td>counter</td><td></td><td>snapshots this member could not write since it
 * started</td></tr>
 * <tr><td>{@value #REPAIRS}</td><td>counter</td><td>{@code stage}</td><td>see {@link RepairEvent}</td></tr>
 * <tr><td>{@value #ELECTIONS}</td><td>counter</td><td></td><td>elections this member began since it started</td></tr>
 * <tr><td>{@value #CLOCK_SKEW}</td><td>time gauge</td><td></td><td>{@link InternalNode#clockSkew()}; NaN while unknown</td></tr>
 * <tr><td>{@value #CLOCK_LEAD}</td><td>time gauge</td><td></td><td>{@link InternalNode#clusterTimeLead()}; NaN while unknown</td></tr>
 * <tr><td>{@value #KEYS}</td><td>gauge</td><td></td><td>idempotency keys that are retained</td></tr>
 * <tr><td>{@value #OLDEST_KEY_AGE}</td><td>time gauge</td><td></td><td>the age of the oldest of them</td></tr>
 * <tr><td>{@value #KEY_EVICTIONS}</td><td>counter</td><td></td><td>keys evicted before their retention ended</td></tr>
 * <tr><td>{@value CommandMetrics#PROPOSALS}</td><td>timer</td><td>{@code command}, {@code outcome}: value, exception,
 * rejected, unknown</td><td>commands called on this member; see {@link CommandMetrics}</td></tr>
 * </table>
 */
public final class RaftMetrics implements MeterBinder {

    public static final String TERM = "raftify.term";
    public static final String ROLE = "raftify.role";
    public static final String COMMIT_INDEX = "raftify.index.commit";
    public static final String APPLIED_INDEX = "raftify.index.applied";
    public static final String PARKED = "raftify.parked";
    public static final String DISK_FULL = "raftify.disk.full";
    public static final String SNAPSHOT_FAILURES = "raftify.snapshot.failures";
    public static final String ELECTIONS = "raftify.elections";
    public static final String CLOCK_SKEW = "raftify.clock.skew";
    public static final String CLOCK_LEAD = "raftify.clock.lead";
    public static final String KEYS = "raftify.idempotency.keys";
    public static final String OLDEST_KEY_AGE = "raftify.idempotency.oldest.age";
    public static final String KEY_EVICTIONS = "raftify.idempotency.evictions";
    public static final String KEY_CAPACITY = "raftify.idempotency.capacity";
    public static final String KEY_REJECTIONS = "raftify.idempotency.rejections";
    public static final String KEY_RESULTS_SIZE = "raftify.idempotency.results.size";
    public static final String KEY_RESULTS_DROPPED = "raftify.idempotency.results.dropped";
    public static final String REPAIRS = "raftify.repairs";

    private final InternalNode node;
    private final Map<RepairEvent.Stage, AtomicLong> repairs = new EnumMap<>(RepairEvent.Stage.class);

    public RaftMetrics(InternalNode node) {
        this.node = node;
        for (RepairEvent.Stage stage : RepairEvent.Stage.values()) {
            repairs.put(stage, new AtomicLong());
        }
        node.addListener(new RaftNodeListener() {
            @Override
            public void repairChanged(RepairEvent event) {
                Objects.requireNonNull(repairs.get(event.stage())).incrementAndGet();
            }
        });
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        Gauge.builder(TERM, node, each -> each.status().term())
                .description("The current term")
                .register(registry);
        for (Role role : Role.values()) {
            Gauge.builder(ROLE, node, each -> each.status().role() == role ? 1 : 0)
                    .description("1 for the role the member is in, 0 for the others")
                    .tag("role", role.name().toLowerCase(Locale.ROOT))
                    .register(registry);
        }
        Gauge.builder(COMMIT_INDEX, node, each -> each.status().commitIndex())
                .description("The last entry known to be committed")
                .register(registry);
        Gauge.builder(APPLIED_INDEX, node, each -> each.status().appliedIndex())
                .description("The last entry applied to the replicated beans")
                .register(registry);
        Gauge.builder(PARKED, node, each -> each.status().parked() != null ? 1 : 0)
                .description("1 while the member waits for another build of the application")
                .register(registry);
        Gauge.builder(DISK_FULL, node, each -> each.status().storage().full() != null ? 1 : 0)
                .description("1 while the member takes no entries because its disk is short of room")
                .register(registry);
        FunctionCounter.builder(SNAPSHOT_FAILURES, node, each -> each.status().snapshotFailures())
                .description("Snapshots this member could not write since it started")
                .register(registry);
        repairs.forEach((stage, count) -> FunctionCounter.builder(REPAIRS, count, AtomicLong::doubleValue)
                .description("Repairs of this member that reached a stage")
                .tag("stage", stage.name().toLowerCase(Locale.ROOT))
                .register(registry));
        FunctionCounter.builder(ELECTIONS, node, each -> each.status().elections())
                .description("Elections this member began since it started")
                .register(registry);
        TimeGauge.builder(CLOCK_SKEW, node, TimeUnit.MILLISECONDS, each -> millis(each.clockSkew()))
                .description("How far this member's clock is ahead of the majority's; negative if it is behind")
                .register(registry);
        TimeGauge.builder(CLOCK_LEAD, node, TimeUnit.MILLISECONDS, each -> millis(each.clusterTimeLead()))
                .description("How far cluster time is ahead of the majority's clocks")
                .register(registry);
        Gauge.builder(KEYS, node, each -> each.keyRetention().keys())
                .description("Idempotency keys that are retained")
                .register(registry);
        TimeGauge.builder(
                        OLDEST_KEY_AGE,
                        node,
                        TimeUnit.MILLISECONDS,
                        each -> millis(each.keyRetention().oldestAge()))
                .description("The age of the oldest idempotency key that is retained")
                .register(registry);
        FunctionCounter.builder(KEY_EVICTIONS, node, each -> each.keyRetention().evictedEarly())
                .description("Idempotency keys evicted before their retention ended")
                .register(registry);
        Gauge.builder(KEY_CAPACITY, node, each -> (double) each.keyBudget().capacity())
                .description("Idempotency keys that fit the budget")
                .register(registry);
        FunctionCounter.builder(
                        KEY_REJECTIONS, node, each -> (double) each.keyBudget().rejectedCalls())
                .description("Calls rejected because the budget had no room for their key")
                .register(registry);
        Gauge.builder(KEY_RESULTS_SIZE, node, each -> (double) each.keyBudget().resultBytes())
                .baseUnit("bytes")
                .description("Size of the results that are retained for idempotency keys")
                .register(registry);
        FunctionCounter.builder(KEY_RESULTS_DROPPED, node, each ->
                        (double) each.keyBudget().droppedResults())
                .description("Results dropped for lack of space while their keys were retained")
                .register(registry);
    }

    private static double millis(@Nullable Duration duration) {
        return duration == null ? Double.NaN : (double) duration.toMillis();
    }
}
