package io.raftify.compatibility;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.raftify.replication.StateDivergence;
import java.util.Set;
import org.springframework.context.ApplicationContext;

/** Names, types, units and tags of the meters of a member that has applied a command. */
final class MeterFacts {

    private MeterFacts() {}

    static void collect(ApplicationContext context, Set<String> facts) {
        // Some meters are registered on first use.
        context.publishEvent(new StateDivergence(1, Set.of("n2"), Set.of("ledger.count")));
        for (Meter meter : context.getBean(MeterRegistry.class).getMeters()) {
            Meter.Id id = meter.getId();
            if (id.getName().startsWith("raftify.")) {
                String subject = "meter " + id.getName();
                facts.add(
                        subject + " is " + id.getType() + (id.getBaseUnit() == null ? "" : " in " + id.getBaseUnit()));
                id.getTags().forEach(tag -> facts.add(subject + " has tag " + tag.getKey() + "=" + tag.getValue()));
            }
        }
    }
}
