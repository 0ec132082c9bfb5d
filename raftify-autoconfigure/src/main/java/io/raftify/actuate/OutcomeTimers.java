package io.raftify.actuate;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Timers by name and outcome. They are cached, because a lookup in the registry costs several times as much as recording. */
final class OutcomeTimers {

    private final Meter.MeterProvider<Timer> provider;
    private final String tag;
    private final Map<String, Map<String, Timer>> timers = new ConcurrentHashMap<>();

    OutcomeTimers(MeterRegistry registry, Timer.Builder builder, String tag) {
        this.provider = builder.withRegistry(registry);
        this.tag = tag;
        // A timer that was removed, as by MeterRegistry.clear(), is registered again by the next call.
        registry.config().onMeterRemoved(removed -> {
            if (removed instanceof Timer) {
                timers.clear();
            }
        });
    }

    Timer get(String name, String outcome) {
        Map<String, Timer> byOutcome = timers.computeIfAbsent(name, each -> new ConcurrentHashMap<>());
        Timer timer = byOutcome.get(outcome);
        if (timer == null) {
            timer = provider.withTags(tag, name, "outcome", outcome);
            byOutcome.put(outcome, timer);
        }
        return timer;
    }
}
