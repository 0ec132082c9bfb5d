package io.raftify.chaos.phase;

import io.raftify.chaos.round.Await;
import io.raftify.node.NodeStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;

/** One cell of the matrix: a fault that hits one member while a member is held inside a phase. */
record Cell(Phase phase, Fault fault, Target target, Scene.Snapshots snapshots, boolean usesTables) {

    enum Fault {
        KILL,
        PAUSE,
        CUT_OFF,
        /** Killed, and started again at once with an empty disk. */
        REPLACE,
        /** Only for the leader. */
        HAND_OVER
    }

    enum Target {
        LEADER,
        MEMBER,
        THIRD
    }

    /** A change of leader during a transfer is played with every relation of the snapshots. For other cells, the seed chooses one. */
    static List<Cell> matrix(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        List<Scene.Snapshots> relations = List.of(Scene.Snapshots.values());
        List<Cell> cells = new ArrayList<>();
        for (Phase phase : Phase.values()) {
            for (Fault fault : Fault.values()) {
                for (Target target : Target.values()) {
                    boolean transfers = target == Target.LEADER
                            && (phase == Phase.SENDING_A_SNAPSHOT || phase == Phase.LOADING_A_SNAPSHOT);
                    for (Scene.Snapshots snapshots :
                            transfers ? relations : List.of(relations.get(random.nextInt(relations.size())))) {
                        boolean usesTables = random.nextBoolean() || phase == Phase.COMPACTION;
                        cells.add(new Cell(phase, fault, target, snapshots, usesTables));
                    }
                }
            }
        }
        cells.removeIf(cell -> (cell.fault == Fault.HAND_OVER && cell.target != Target.LEADER) || cell.losesTwoDisks());
        return cells;
    }

    /** The failure model allows one lost disk at a time. */
    private boolean losesTwoDisks() {
        return fault == Fault.REPLACE && target != Target.MEMBER && memberHasLostItsDisk();
    }

    private boolean memberHasLostItsDisk() {
        return phase == Phase.REPAIR || phase == Phase.RESTORE;
    }

    /** Whether a majority is left that must serve while the fault lasts. */
    private boolean leavesMajority() {
        return fault != Fault.REPLACE
                && (target == Target.MEMBER || !(memberHasLostItsDisk() || phase == Phase.SHUTDOWN));
    }

    void play(Path directory) throws IOException {
        try (PhaseCluster cluster = new PhaseCluster(toString(), directory, usesTables)) {
            phase.prepare(cluster);
            Phase.Held held = phase.enter(Scene.begin(cluster, snapshots));
            held.hold().awaitReached();
            Host member = held.member();
            Host leader = cluster.leader(host -> !host.equals(member));
            Host victim = switch (target) {
                case LEADER -> leader;
                case MEMBER -> member;
                case THIRD -> cluster.firstOtherThan(leader, member);
            };

            inject(victim);
            awaitReaction(cluster, victim, member);
            held.hold().release();
            if (leavesMajority()) {
                boolean newcomer = phase == Phase.JOIN || phase == Phase.PROMOTION;
                List<Host> majority = cluster.hosts().stream()
                        .filter(host -> !host.equals(victim) && !(newcomer && host.equals(member)))
                        .toList();
                cluster.awaitReady(majority);
                cluster.write(majority.get(0), 5);
            }

            heal(cluster, victim);
            cluster.awaitVoters();
            cluster.awaitReady(cluster.hosts());
            cluster.hosts().forEach(host -> cluster.write(host, 1));
            cluster.assertAgreement();
        }
    }

    private void heal(PhaseCluster cluster, Host victim) {
        if (victim.isRunning()) {
            victim.run().heal();
        }
        for (Host host : cluster.hosts()) {
            if (!host.isRunning()) {
                host.stop();
                host.start();
            } else if (fault == Fault.CUT_OFF && victim.isRunning()) {
                host.run().resetConnection(victim);
                victim.run().resetConnection(host);
            }
        }
    }

    private void inject(Host victim) throws IOException {
        switch (fault) {
            case KILL -> victim.kill();
            case PAUSE -> victim.run().pause();
            case CUT_OFF -> victim.run().cutOff();
            case REPLACE -> {
                victim.kill();
                victim.loseDisk();
                victim.start();
            }
            case HAND_OVER -> victim.node().handOverLeadership(PhaseCluster.ELECTION_TIMEOUT.multipliedBy(3));
        }
    }

    /**
     * Keeps the member in its phase until a new leader has had time to probe it, or else for so long that the fault was noticed. No new
     * leader may be possible before the release.
     */
    private void awaitReaction(PhaseCluster cluster, Host victim, Host member) {
        long timeout = PhaseCluster.ELECTION_TIMEOUT.toNanos();
        long[] end = {System.nanoTime() + (target == Target.LEADER ? 4 * timeout : timeout + timeout / 2)};
        Await.until("the reaction to the fault", PhaseCluster.BOUND, () -> {
            boolean succeeded = target == Target.LEADER
                    && cluster.hosts().stream()
                            .filter(host -> !host.equals(victim) && !host.equals(member))
                            .map(host -> host.node().status())
                            .anyMatch(NodeStatus::leading);
            if (succeeded && end[0] - System.nanoTime() > timeout / 2) {
                end[0] = System.nanoTime() + timeout / 2;
            }
            return System.nanoTime() - end[0] > 0 ? null : "it is too early";
        });
    }

    @Override
    public String toString() {
        return (phase + "." + fault + "." + target + "." + snapshots + (usesTables ? ".tables" : ""))
                .toLowerCase(Locale.ROOT)
                .replace('_', '-');
    }
}
