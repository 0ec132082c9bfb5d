package io.raftify.member.running;

import io.raftify.member.apply.Applier;
import io.raftify.member.apply.ApplyParts;
import io.raftify.member.apply.DiskRoom;
import io.raftify.member.apply.Parking;
import io.raftify.member.common.FailStop;
import io.raftify.member.common.KnownLeader;
import io.raftify.member.common.MemberContext;
import io.raftify.member.consensus.Consensus;
import io.raftify.member.peers.DiskIdentity;
import io.raftify.member.peers.Members;
import io.raftify.member.peers.PeerParts;
import io.raftify.member.peers.PeerRefusal;
import io.raftify.member.peers.PeerWatch;
import io.raftify.member.recovery.Backups;
import io.raftify.member.recovery.FounderGuard;
import io.raftify.member.recovery.NewCluster;
import io.raftify.member.wire.MemberReport;
import io.raftify.node.NodeStatus;
import io.raftify.node.PeerStatus;
import io.raftify.node.RaftNodeSettings;
import io.raftify.node.Role;
import io.raftify.seam.Impairment;
import io.raftify.storage.MemberStore;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/** Describes this member to its application and to its peers. */
final class StatusView {

    /** Of what a parked member tells the others, in characters. */
    private static final int LONGEST_REASON = 1_000;

    private final RaftNodeSettings settings;
    private final MemberStore store;
    private final Consensus consensus;
    private final Applier applier;
    private final ApplyParts apply;
    private final Parking parking;
    private final FailStop failStop;
    private final DiskRoom room;
    private final Members members;
    private final PeerWatch peers;
    private final DiskIdentity diskIdentity;
    private final Listeners listeners;
    private final KnownLeader leaderKnown;
    private final BooleanSupplier caughtUp;

    StatusView(
            MemberContext context,
            Consensus consensus,
            ApplyParts apply,
            PeerParts peers,
            Listeners listeners,
            BooleanSupplier caughtUp) {
        this.settings = context.settings();
        this.store = context.store();
        this.consensus = consensus;
        this.applier = apply.applier();
        this.apply = apply;
        this.parking = apply.parking();
        this.failStop = context.failStop();
        this.room = apply.room();
        this.members = peers.members();
        this.peers = peers.watch();
        this.diskIdentity = peers.identity();
        this.listeners = listeners;
        this.leaderKnown = context.leader();
        this.caughtUp = caughtUp;
    }

    private Role role() {
        Role role = consensus.role();
        if (role != Role.FOLLOWER) {
            return role;
        }
        return diskIdentity.isRemoved()
                ? Role.REMOVED
                : members.now().learners().contains(settings.nodeId()) ? Role.LEARNER : Role.FOLLOWER;
    }

    /** A member that cannot hold the state keeps serving, but does not begin to. */
    private boolean servesAsStandby() {
        return parking.lastingRefusal() == null || (parking.standsBy() && caughtUp.getAsBoolean());
    }

    /** Does not wait for the disk, so that a health check gets an answer while the disk hangs. */
    NodeStatus status() {
        Consensus.State log = consensus.peek();
        // Read after the engine's index: what it passes over counts as applied there only after the member is parked.
        Parking.Parked parked = parking.parked();
        // The engine counts a command some moments after its caller has the result.
        long appliedIndex = apply.stateIndex(log);
        String failure = failStop.reason();
        return new NodeStatus(
                settings.nodeId(),
                settings.clusterName(),
                failure != null ? Role.FAILED : role(),
                consensus.storedTerm(),
                leaderKnown.get(),
                log.firstIndex(),
                log.lastIndex(),
                Math.max(log.commitIndex(), appliedIndex),
                appliedIndex,
                applier.snapshotIndex(),
                applier.snapshotFailures(),
                applier.snapshotFailure(),
                listeners.elections(),
                caughtUp.getAsBoolean() && !diskIdentity.reentering(),
                peers.peers(log.commitIndex()),
                store.status().withFull(room.refusal()),
                failure,
                parked == null ? applier.referee().deadlock() : servesAsStandby() ? null : parked.reason());
    }

    /** See {@link io.raftify.node.RaftNode#warnings}. */
    Map<String, String> warnings(NewCluster newCluster, Backups backups) {
        Map<String, String> warnings = new TreeMap<>();
        if (newCluster.refusal() != null) {
            warnings.put("restored", newCluster.refusalKind().explain(settings.nodeId()));
        }
        if (diskIdentity.waitsToBeAdded()) {
            warnings.put(
                    "notAMember",
                    settings.nodeId() + " is not a member of the running cluster. "
                            + (settings.join()
                                    ? "It asks the leader to add it. If this lasts, see the logs of both"
                                    : "Run 'raftify add " + settings.nodeId()
                                            + " HOST:PORT' on a member, or set raftify.cluster.join=true"));
        }
        if (settings.join() && diskIdentity.findsNoCluster()) {
            warnings.put("noCluster", FounderGuard.noCluster(settings.nodeId()));
        }
        for (String peer : members.met()) {
            PeerRefusal refusal = peers.refusal(peer);
            if (refusal != null && refusal.isOtherCluster()) {
                warnings.putIfAbsent("otherCluster", refusal.explain(peer));
            }
        }
        String damage = backups.warning();
        if (damage != null) {
            warnings.put("snapshotDamage", damage);
        }
        return warnings;
    }

    /** See {@link io.raftify.seam.InternalNode#impairedMembers}. */
    Map<String, Impairment> impairedMembers() {
        Map<String, Impairment> impaired = new TreeMap<>();
        addImpairment(impaired, settings.nodeId(), diskIdentity.reentering(), room.refusal() != null);
        for (PeerStatus peer : peers.peers(apply.applied().known())) {
            MemberReport report = peers.report(peer.nodeId());
            if (report != null && peer.connected()) {
                addImpairment(impaired, peer.nodeId(), report.getReentering(), report.getDiskFull());
            }
        }
        return impaired;
    }

    private static void addImpairment(Map<String, Impairment> impaired, String id, boolean rejoining, boolean full) {
        if (rejoining) {
            impaired.put(id, Impairment.REJOINING);
        } else if (full) {
            impaired.put(id, Impairment.LOW_DISK_SPACE);
        }
    }

    /** What this member tells the others of itself. May block on the disk. */
    MemberReport.Builder report() {
        NodeStatus status = status();
        long lastIndex = Math.max(status.lastIndex(), Math.max(consensus.storedIndex(), applier.snapshotIndex()));
        // After the index: peers take the members of a report with entries for those of the log, not of the settings.
        members.are(consensus.state().members());
        Parking.Parked stopped = parking.parked();
        // A standby is one copy away from whatever it has passed over.
        boolean copying = stopped != null && parking.lastingRefusal() == null;
        MemberReport.Builder report = MemberReport.newBuilder()
                .setRole(PeerWatch.wire(status.role()))
                .setTerm(status.term())
                .setLastIndex(lastIndex)
                .setCommitIndex(status.commitIndex())
                .setAppliedIndex(
                        copying
                                ? Math.max(
                                        applier.seenIndex(), consensus.state().appliedIndex())
                                : status.appliedIndex())
                .setInstalling(consensus.isInstalling())
                .setInQuery(applier.state().stateMachine().isBlockedByQuery(Duration.ZERO))
                .setDiskFull(status.storage().full() != null)
                .putAllMembers(members.addresses())
                .addAllLearners(members.now().learners())
                .setInstance(diskIdentity.instance())
                .setReentering(diskIdentity.reentering())
                .setCluster(diskIdentity.cluster());
        String divergence = applier.divergence();
        report.setDiverged(divergence != null);
        // A diverged member parks only at the next command, but is no successor even before that.
        String parked = stopped != null && !copying ? stopped.reason() : divergence;
        if (parked != null) {
            report.setParked(parked.substring(0, Math.min(parked.length(), LONGEST_REASON)));
        }
        return report;
    }
}
