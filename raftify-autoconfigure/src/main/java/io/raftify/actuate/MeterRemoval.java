package io.raftify.actuate;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Removes the meters that read from a member when its context closes. Internal to raftify.
 *
 * <p>A registry outlives its context, in Micrometer's global registry and in a listener of Logback. Through these meters it would keep
 * the member, its state and the context in the heap, once for every restart in the same JVM.
 */
@NullMarked
public final class MeterRemoval implements AutoCloseable {

    private final List<MeterRegistry> registries;

    /** Takes the context's own registries. That of a parent context may hold the meters of another member. */
    public MeterRemoval(Collection<MeterRegistry> registries) {
        this.registries = List.copyOf(registries);
    }

    @Override
    public void close() {
        for (MeterRegistry registry : registries) {
            for (Meter meter : registry.getMeters()) {
                if (meter.getId().getName().startsWith("raftify.")
                        && (meter instanceof Gauge || meter instanceof FunctionCounter)) {
                    registry.remove(meter);
                }
            }
        }
    }
}
