package io.raftify.chaos.phase;

import io.raftify.node.ClusterChange;

/** A running cluster before a member enters its phase, with the roles at that time. */
record Scene(PhaseCluster cluster, Host leader, Host member, Host third, Snapshots snapshots) {

    private static final int BATCHES = 4;
    private static final int COMMANDS = 30;

    /** The third member's newest snapshot, beside the leader's. */
    enum Snapshots {
        OLDER,
        NEWER,
        NONE;

        /** The leader takes one after each batch of commands but the last. */
        boolean isTakenAfter(int batch) {
            return switch (this) {
                case OLDER -> batch < BATCHES - 2;
                case NEWER -> batch > 0;
                case NONE -> false;
            };
        }
    }

    static Scene begin(PhaseCluster cluster, Snapshots snapshots) {
        cluster.hosts().forEach(Host::start);
        cluster.awaitReady(cluster.hosts());
        Host leader = cluster.leader();
        Host third = cluster.firstOtherThan(leader);
        return new Scene(cluster, leader, cluster.firstOtherThan(leader, third), third, snapshots);
    }

    /** Sends commands, and leaves the members with unequal snapshots. The member itself takes none. */
    void advance() {
        for (int batch = 0; batch < BATCHES; batch++) {
            cluster.write(leader, COMMANDS);
            if (batch < BATCHES - 1) {
                cluster.snapshot(leader);
            }
            if (snapshots.isTakenAfter(batch)) {
                cluster.snapshot(third);
            }
        }
        // A stall of the machine may have moved the leadership.
        cluster.await(leader.node().change(ClusterChange.lead(leader.name), PhaseCluster.BOUND));
        cluster.awaitReady(cluster.hosts().stream().filter(Host::isRunning).toList());
    }

    void advanceWithoutMember() {
        member.stop();
        advance();
    }
}
