package io.raftify.actuate;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.TimeGauge;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.springframework.beans.factory.BeanFactory;

/** The meters of {@code raftify-coordination}'s locks. Lock names are application data and unbounded, so they are never tags. */
public final class LockMetrics {

    private final MeterRegistry registry;

    public LockMetrics(BeanFactory context) {
        this.registry = context.getBean(MeterRegistry.class);
    }

    /** Registers the gauges. */
    public void gauges(LongSupplier held, LongSupplier longestHoldMillis, LongSupplier waiting) {
        gauge("raftify.locks.held", "Locks that this member holds", held);
        gauge("raftify.locks.waiting", "Calls on this member that wait for a lock", waiting);
        TimeGauge.builder("raftify.locks.oldest.age", longestHoldMillis::getAsLong, TimeUnit.MILLISECONDS)
                .description("How long this member has held its oldest lock")
                .register(registry);
    }

    /** Registers the gauge that only a member has. */
    public void entries(LongSupplier tickets) {
        gauge("raftify.locks.entries", "Holders and waiters in the cluster's lock table", tickets);
    }

    /** Registers the counter of the requests with one outcome. */
    public void requests(String outcome, LongSupplier count) {
        counter("raftify.locks.requests", "Calls on this member that asked for a lock", "outcome", outcome, count);
    }

    /** Registers the counter of the leases that were lost for one cause. */
    public void losses(String cause, LongSupplier count) {
        counter("raftify.locks.lost", "Locks that this member lost before releasing them", "cause", cause, count);
    }

    private void gauge(String name, String description, LongSupplier value) {
        Gauge.builder(name, value::getAsLong).description(description).register(registry);
    }

    private void counter(String name, String description, String tag, String value, LongSupplier count) {
        // The counter references its source weakly, but its function strongly.
        FunctionCounter.builder(name, count, source -> count.getAsLong())
                .description(description)
                .tag(tag, value)
                .register(registry);
    }
}
