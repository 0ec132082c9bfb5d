package io.raftify.actuate;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.Timer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Meters for the queries, latency and state of the replicated beans. Internal to raftify. */
public final class BeanMetrics {

    private final MeterRegistry registry;
    private final OutcomeTimers queries;
    private final Timer commandLatency;
    private final Timer queryLatency;

    public BeanMetrics(MeterRegistry registry) {
        this.registry = registry;
        this.queries = new OutcomeTimers(
                registry, Timer.builder("raftify.queries").description("Queries called on this member"), "query");
        this.commandLatency = latency(registry, "command");
        this.queryLatency = latency(registry, "query");
    }

    /** Separate from the timers by name and outcome, so that the number of buckets does not grow with the application. */
    private static Timer latency(MeterRegistry registry, String kind) {
        return TimingMetrics.histogram("raftify.latency")
                .description("Calls on this member")
                .tag("kind", kind)
                .register(registry);
    }

    /** Registers the series of all queries and beans. */
    public void register(List<String> queryNames, Supplier<Map<String, Long>> stateSizes) {
        for (String query : queryNames) {
            List.of("value", "exception", "rejected").forEach(outcome -> queries.get(query, outcome));
        }
        for (String bean : stateSizes.get().keySet()) {
            Gauge.builder("raftify.state.size", () -> stateSizes.get().getOrDefault(bean, 0L))
                    .description("The size of the bean's state when it was last serialized or restored")
                    .baseUnit("bytes")
                    .tag("bean", bean)
                    .register(registry);
        }
    }

    /** Registers the series of all stored maps. The suppliers return the figures by the name of their map. */
    public void registerMaps(Supplier<Map<String, Long>> entries, Supplier<Map<String, Long>> bytes) {
        for (String map : entries.get().keySet()) {
            Gauge.builder("raftify.map.entries", () -> entries.get().getOrDefault(map, 0L))
                    .description("Entries in the stored map")
                    .tag("map", map)
                    .register(registry);
            Gauge.builder("raftify.map.size", () -> bytes.get().getOrDefault(map, 0L))
                    .description("The serialized size of the stored map's keys and values")
                    .baseUnit("bytes")
                    .tag("map", map)
                    .register(registry);
        }
    }

    /** Registers the series of one journal. */
    public void registerJournal(Supplier<JournalDescriptor> journal) {
        String name = journal.get().name();
        Gauge.builder("raftify.journal.unsent", () -> journal.get().unsent())
                .description("Entries that the journal's receiver lacks")
                .tag("journal", name)
                .register(registry);
        TimeGauge.builder("raftify.journal.oldest.age", () -> journal.get().oldestMillis(), TimeUnit.MILLISECONDS)
                .description("The age of the oldest entry that the journal's receiver lacks")
                .tag("journal", name)
                .register(registry);
        Gauge.builder("raftify.journal.mismatch", () -> journal.get().mismatch() ? 1 : 0)
                .description("1 on the leader if the journal's receiver cannot continue with its history")
                .tag("journal", name)
                .register(registry);
    }

    public void recordCommand(long nanos) {
        commandLatency.record(nanos, TimeUnit.NANOSECONDS);
    }

    public void recordQuery(String query, String outcome, long nanos) {
        queryLatency.record(nanos, TimeUnit.NANOSECONDS);
        queries.get(query, outcome).record(nanos, TimeUnit.NANOSECONDS);
    }
}
