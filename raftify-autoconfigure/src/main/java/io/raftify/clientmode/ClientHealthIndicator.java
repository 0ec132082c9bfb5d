package io.raftify.clientmode;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.raftify.replication.EventDelivery;
import io.raftify.replication.client.RemoteCluster;
import java.util.LinkedHashMap;
import java.util.Map;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;

/** Down while no member can be reached. It is not part of readiness, because replacing a client would not help. */
final class ClientHealthIndicator implements HealthIndicator {

    private final RemoteCluster cluster;
    private final EventDelivery events;

    ClientHealthIndicator(RemoteCluster cluster, EventDelivery events) {
        this.events = events;
        this.cluster = cluster;
    }

    @Override
    public Health health() {
        Map<String, ConnectivityState> members = new LinkedHashMap<>();
        for (ManagedChannel channel : cluster.connection().channels()) {
            members.put(channel.authority(), channel.getState(true));
        }
        Health.Builder health = members.containsValue(ConnectivityState.READY)
                ? Health.up()
                : members.values().stream().allMatch(ConnectivityState.TRANSIENT_FAILURE::equals)
                        ? Health.down()
                        : Health.unknown();
        String streamProblem = events.streamProblem();
        if (streamProblem != null) {
            health.withDetail("events", streamProblem);
        }
        return health.withDetail("members", members).build();
    }
}
