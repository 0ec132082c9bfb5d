package io.raftify.actuate;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.TimeGauge;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.springframework.beans.factory.BeanFactory;

/** Registers the meters of timers, effects and events. Meters refer to their sources weakly, so keep this object. Internal to raftify. */
public final class TimerMetrics {

    private final MeterRegistry registry;

    public TimerMetrics(BeanFactory context) {
        this.registry = context.getBean(MeterRegistry.class);
    }

    /** Registers the meters of one task. */
    public void task(
            String task,
            String kind,
            LongSupplier pending,
            LongSupplier overdueMillis,
            LongSupplier completed,
            LongSupplier failures) {
        Tags tags = Tags.of("task", task, "kind", kind);
        gauge("raftify.timers.pending", "Timers or effects that are scheduled and not finished", tags, pending);
        TimeGauge.builder("raftify.timers.overdue", overdueMillis::getAsLong, TimeUnit.MILLISECONDS)
                .description("How long ago the earliest pending timer or effect, or the next recurring run, was due")
                .tags(tags)
                .register(registry);
        counter(
                "raftify.timers.completed",
                "Timers and effects that this member completed as the leader",
                tags,
                completed);
        counter(
                "raftify.timers.failures",
                "Timers and effect attempts that failed while this member led",
                tags,
                failures);
    }

    /** Registers the meters of one task's dead letters, stuck attempts and schedule. */
    public void taskDetails(
            String task, String kind, LongSupplier deadLetters, LongSupplier stuck, LongSupplier recurring) {
        Tags tags = Tags.of("task", task, "kind", kind);
        gauge(
                "raftify.timers.dead.letters",
                "Timers that have thrown, and effects that have used up their attempts",
                tags,
                deadLetters);
        gauge("raftify.timers.stuck", "Attempts on this member that still run after their timeout", tags, stuck);
        gauge("raftify.timers.recurring", "1 if the task has a schedule", tags, recurring);
    }

    /** Registers the meters of events and waiters. */
    public void events(LongSupplier queued, LongSupplier dropped, LongSupplier failures, LongSupplier waiters) {
        gauge("raftify.events.queued", "Events that wait for the listeners", Tags.empty(), queued);
        counter("raftify.events.dropped", "Events dropped because the queue was full", Tags.empty(), dropped);
        counter("raftify.events.failures", "Exceptions thrown by event listeners", Tags.empty(), failures);
        gauge("raftify.watch.waiters", "Calls that wait for a condition on the state", Tags.empty(), waiters);
    }

    /** Registers the meters of the streams that clients watch. */
    public void streams(LongSupplier open, LongSupplier dropped) {
        gauge("raftify.events.streams", "Clients that receive events from this member", Tags.empty(), open);
        counter(
                "raftify.events.streams.dropped",
                "Events and notices that those streams skipped",
                Tags.empty(),
                dropped);
    }

    private void gauge(String name, String description, Tags tags, LongSupplier value) {
        Gauge.builder(name, value::getAsLong)
                .description(description)
                .tags(tags)
                .register(registry);
    }

    private void counter(String name, String description, Tags tags, LongSupplier value) {
        FunctionCounter.builder(name, this, metrics -> value.getAsLong())
                .description(description)
                .tags(tags)
                .register(registry);
    }
}
