package io.raftify.console;

import io.raftify.node.PeerStatus;
import io.raftify.seam.InternalNode;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Tells the restarts and deployments that an operator has begun from faults. One that takes too long is a fault. Thread-safe. */
final class Maintenance {

    /** A member that stays away for longer was probably not restarted, but stopped. */
    private static final Duration RESTART = Duration.ofSeconds(45);

    /** The delays of the alerts RaftifyPeerUnreachable and RaftifyDeploymentUnfinished. */
    private static final Duration RESTART_IN_DEPLOYMENT = Duration.ofMinutes(3);

    private static final Duration DEPLOYMENT = Duration.ofMinutes(30);

    /**
     * What is planned at one moment.
     *
     * @param shutDown the members that were shut down, and are expected back
     * @param restarting those, and the members that are back but may still catch up
     * @param deploying whether a deployment is under way, and not overdue
     */
    record Plan(Set<String> shutDown, Set<String> restarting, boolean deploying) {}

    private final InternalNode node;
    private final LongSupplier millis;

    /** By member, when it was last known to be down for a restart. For this member, that is the start of the clock. */
    private final Map<String, Long> restarts = new HashMap<>();

    private @Nullable Long deploymentBegan;

    /** Takes a monotonic clock that began with this member. */
    Maintenance(InternalNode node, LongSupplier millis) {
        this.node = node;
        this.millis = millis;
        restarts.put(node.status().nodeId(), 0L);
    }

    /** Call it regularly, because it notes when restarts and deployments happen. */
    synchronized Plan observe() {
        long now = millis.getAsLong();
        if (node.deployment().waitingFor() == null) {
            deploymentBegan = null;
        } else if (deploymentBegan == null) {
            deploymentBegan = now;
        }
        boolean deploying = deploymentBegan != null && now - deploymentBegan < DEPLOYMENT.toMillis();
        Duration limit = deploying ? RESTART_IN_DEPLOYMENT : RESTART;

        Set<String> shutDown = new HashSet<>();
        for (PeerStatus peer : node.status().peers()) {
            Duration silence = peer.lastHeard();
            if (silence != null
                    && silence.compareTo(limit) < 0
                    && isShutDown(peer.nodeId(), now - silence.toMillis())) {
                shutDown.add(peer.nodeId());
                restarts.put(peer.nodeId(), now);
            }
        }
        restarts.values().removeIf(time -> now - time >= limit.toMillis());
        return new Plan(shutDown, Set.copyOf(restarts.keySet()), deploying);
    }

    /** A restarted peer withdraws its announcement up to a second before it answers. Until then, it is still down. */
    private boolean isShutDown(String peer, long lastAnswer) {
        return node.announced(peer, InternalNode.SHUTDOWN_PART) != null
                || lastAnswer < restarts.getOrDefault(peer, Long.MIN_VALUE);
    }
}
