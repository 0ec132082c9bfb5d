package io.raftify.actuate;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.TimeGauge;
import io.raftify.node.NodeStatus;
import io.raftify.node.PeerStatus;
import io.raftify.node.RaftNodeListener;
import io.raftify.seam.InternalNode;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/** Meters for each other member, which follow the membership. Internal to raftify. */
public final class PeerMetrics {

    private final InternalNode node;
    private final MeterRegistry registry;
    private final Map<String, List<Meter>> meters = new HashMap<>();

    public PeerMetrics(InternalNode node, MeterRegistry registry) {
        this.node = node;
        this.registry = registry;
        node.addListener(new RaftNodeListener() {
            @Override
            public void membersChanged(Set<String> voters, Set<String> learners) {
                update();
            }

            // A member that starts with a repair has no peers until then.
            @Override
            public void leaderChanged(long term, @Nullable String leaderId) {
                update();
            }
        });
    }

    /** Registers the meters of new peers and removes those of former ones. */
    public synchronized void update() {
        NodeStatus status = node.status();
        if (!Quorum.takesPart(status)) {
            return;
        }
        List<String> peers = status.peers().stream().map(PeerStatus::nodeId).toList();
        meters.forEach((peer, own) -> {
            if (!peers.contains(peer)) {
                own.forEach(registry::remove);
            }
        });
        meters.keySet().retainAll(peers);
        peers.forEach(peer -> meters.computeIfAbsent(peer, this::register));
    }

    private List<Meter> register(String id) {
        long registered = System.nanoTime();
        return List.of(
                Gauge.builder("raftify.peer.connected", node, of(id, peer -> Quorum.isAvailable(peer) ? 1 : 0))
                        .description("1 while the peer is connected and answers")
                        .tag("peer", id)
                        .register(registry),
                Gauge.builder(
                                "raftify.peer.lag",
                                node,
                                of(
                                        id,
                                        peer -> Objects.requireNonNullElse(peer.lag(), 0L)
                                                .doubleValue()))
                        .description("Committed entries that the peer had not applied at its last report")
                        .tag("peer", id)
                        .register(registry),
                Gauge.builder(
                                "raftify.peer.stalled",
                                node,
                                of(id, peer -> node.stalledMembers().containsKey(id) ? 1 : 0))
                        .description("1 while the peer runs, but does not get on with work that the others could do")
                        .tag("peer", id)
                        .register(registry),
                TimeGauge.builder(
                                "raftify.peer.last.contact",
                                node,
                                TimeUnit.NANOSECONDS,
                                of(id, peer -> silence(peer, registered)))
                        .description("Time since the peer's last report")
                        .tag("peer", id)
                        .register(registry));
    }

    private static double silence(PeerStatus peer, long registered) {
        Duration lastHeard = peer.lastHeard();
        return (double) (lastHeard != null ? lastHeard.toNanos() : System.nanoTime() - registered);
    }

    private static ToDoubleFunction<InternalNode> of(String id, ToDoubleFunction<PeerStatus> value) {
        return member -> {
            NodeStatus status = member.status();
            return !Quorum.takesPart(status)
                    ? Double.NaN
                    : status.peers().stream()
                            .filter(peer -> peer.nodeId().equals(id))
                            .mapToDouble(value)
                            .findFirst()
                            .orElse(Double.NaN);
        };
    }
}
