package io.raftify.actuate;

import io.raftify.node.NodeStatus;

/** The readiness that the health indicator reports, for an application without the actuator. It lasts through a short election. */
public final class ProbedReadiness {

    private final ElectionGrace grace = new ElectionGrace(System::nanoTime);

    public Readiness of(NodeStatus status) {
        return grace.readiness(status);
    }
}
