package io.raftify.member.progress;

import java.util.EnumMap;
import java.util.Map;

/** Measures the longest time for which no member of a {@link ModelCluster} has provided a service. Times are in milliseconds. */
final class Outages {

    enum Service {
        COMMANDS,
        COMMANDS_OF_FOLLOWERS,
        QUERIES,
        READINESS
    }

    private final Map<Service, Long> servedAt = new EnumMap<>(Service.class);
    private final Map<Service, Long> longest = new EnumMap<>(Service.class);

    void served(Service service, long now) {
        longest.merge(service, now - servedAt.getOrDefault(service, 0L), Math::max);
        servedAt.put(service, now);
    }

    /** The longest outage since the last call of this method, including one that has not ended. */
    long takeLongest(Service service, long now) {
        long taken = Math.max(longest.getOrDefault(service, 0L), now - servedAt.getOrDefault(service, 0L));
        longest.remove(service);
        return taken;
    }
}
