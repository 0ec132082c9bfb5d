package io.raftify.member;

import io.raftify.member.wire.MemberQuery;
import io.raftify.member.wire.MemberReport;
import io.raftify.node.CommittedCommand;
import io.raftify.node.FormatStatus;
import io.raftify.node.Impairment;
import io.raftify.node.KeyBudget;
import io.raftify.node.KeyRetention;
import io.raftify.node.NodeStartException;
import io.raftify.node.NodeStatus;
import io.raftify.node.RaftNode;
import io.raftify.node.RaftNodeSettings;
import io.raftify.node.Role;
import io.raftify.node.StateMachine;
import io.raftify.node.TimingListener;
import io.raftify.storage.MemberStore;
import io.raftify.transport.MemberTransport;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A member between start and close: puts its parts together, and stands between them and the engine. */
final class RunningMember implements Replica, PeerRules {

    private static final Logger log = LoggerFactory.getLogger(RunningMember.class);

    private static final long TICK_MILLIS = 100;
    private static final int TICKS_PER_SECOND = 10;
    private static final Duration CATCH_UP_TRY = Duration.ofSeconds(2);

    private final RaftNodeSettings settings;
    private final String self;
    private final MemberStore store;
    private final FailStop failStop;
    private final Listeners listeners;
    private final Announcements announcements;
    private final SnapshotDirectory snapshotDirectory;
    private final MemberTransport transport;
    private final ScheduledThreadPoolExecutor clock;

    /** Looks after disk and files, one task after another. */
    private final ExecutorService disk;

    /** Asks the engine for reads: it keeps callers waiting while it stores a term. */
    private final ExecutorService asking;

    private final AtomicBoolean looking = new AtomicBoolean();
    private final Parking parking;
    private final DiskRoom room;
    private final AppliedIndex applied = new AppliedIndex();
    private final Applier applier;
    private final Consensus consensus;
    private final Snapshots snapshots;
    private final Members members;
    private final DiskIdentity diskIdentity;
    private final PeerWatch peers;
    private final ApplyBacklog backlog;
    private final LogRetention retention;
    private final SnapshotRenewal renewal;
    private final LostMajority lostMajority;
    private final Pending pending;
    private final Calls calls;
    private final Reads reads;
    private final LeadershipTransfer transfer;
    private final MembershipChanges changes;
    private final NewCluster newCluster;
    private final ClusterTime time;
    private final ClockWarnings clockWarnings;
    private final KeyRetentionWatch keys;
    private final IncompatiblePeers incompatible;
    private final FounderGuard founder;
    private final FormatUpgrade format;
    private final ForcedRecovery recovery;
    private final Backups backups;
    private final StatusView view;
    private final PeerCalls peerCalls;

    private int ticks;
    private boolean ended;
    private volatile boolean caughtUp;
    private volatile @Nullable String leaderKnown;

    RunningMember(
            RaftNodeSettings settings,
            StateMachine stateMachine,
            MemberStore store,
            MemberParts parts,
            FailStop failStop,
            Listeners listeners,
            Announcements announcements,
            MemberClock memberClock,
            int formatLimit) {
        this.settings = settings;
        this.self = settings.nodeId();
        this.store = store;
        this.failStop = failStop;
        this.listeners = listeners;
        this.announcements = announcements;
        // First: it may fail, and what comes after it has threads and files open.
        this.snapshotDirectory = SnapshotDirectory.of(settings);
        this.transport = parts.transports().apply(settings);
        this.clock = MemberThreads.clock(self + "-clock");
        this.disk = MemberThreads.pool(self + "-disk", 1, 64);
        this.asking = MemberThreads.lane(self + "-reads");
        this.parking = new Parking(self, settings.electionTimeout(), listeners::parked);
        this.members = new Members(settings, store, transport, this::membersChanged);
        this.room = new DiskRoom(settings, members::now, store, this::peersShortOfRoom);
        SnapshotSchedule schedule = new SnapshotSchedule(
                settings.snapshotEntries(), settings.snapshotBytes(), settings.snapshotInterval(), room);
        this.applier =
                new Applier(settings, snapshotDirectory, stateMachine, applied, failStop, parking, room, schedule);
        this.consensus = parts.engines()
                .create(new Consensus.Parts(settings, store, transport, snapshotDirectory.path(), this, this));
        this.snapshots = new Snapshots(consensus, applier, room, disk, clock);
        this.diskIdentity = new DiskIdentity(
                self, () -> members.now().all(), store, disk, consensus::storedTerm, this::storedIndex);
        this.time = new ClusterTime(self, memberClock, () -> members.now().voters(), applier.state()::logTime);
        this.clockWarnings = new ClockWarnings(self, time);
        this.keys = new KeyRetentionWatch(self, applier.state()::keys, time::millis);
        this.incompatible = new IncompatiblePeers(self);
        this.peers = new PeerWatch(self, members, transport, diskIdentity, announcements, time, incompatible);
        this.backlog = new ApplyBacklog(self, peers);
        this.retention = new LogRetention(peers, schedule, consensus, store, room, applier.checkpoints());
        this.lostMajority = new LostMajority(self, settings.noMajorityTimeout());
        this.pending = new Pending(clock);
        this.reads = new Reads(
                settings,
                consensus,
                transport,
                failStop,
                parking,
                applied,
                () -> leaderKnown,
                this::engineApplied,
                asking,
                lostMajority,
                pending);
        this.format =
                new FormatUpgrade(self, formatLimit, applier.state(), members, peers, diskIdentity, this::calls, reads);
        this.calls = new Calls(
                settings,
                failStop,
                () -> leaderKnown,
                applied::known,
                time::proposalMillis,
                new ProposalQueue(
                        new LogAdmission(self, parking, room, applier.checkpoints(), consensus, time, format)),
                transport,
                lostMajority,
                pending);
        this.renewal = new SnapshotRenewal(snapshotDirectory.path(), calls, snapshots);
        PeerProbe probe = new PeerProbe(settings, peers, consensus, () -> Math.max(engineApplied(), applied.known()));
        this.transfer = new LeadershipTransfer(self, consensus, peers, probe, settings.electionTimeout());
        this.newCluster = new NewCluster(settings, diskIdentity, consensus);
        this.founder = new FounderGuard(settings, store.diskId(), diskIdentity, newCluster, members::now, failStop);
        ChangeSteps steps = new ChangeSteps(
                self,
                members,
                peers,
                probe,
                consensus,
                transport,
                transfer,
                settings.electionTimeout(),
                calls::appendNothing,
                format::level);
        ChangeCoordinator coordinator =
                new ChangeCoordinator(self, members.decisions(), peers, probe, consensus, steps, () -> leaderKnown);
        this.changes = new MembershipChanges(self, members, peers, transport, () -> leaderKnown, coordinator);
        this.recovery = new ForcedRecovery(
                self, newCluster, members, peers, diskIdentity, transport, consensus, disk, () -> leaderKnown);
        this.backups = new Backups(settings, snapshotDirectory, applier, consensus, calls, snapshots);
        this.view = new StatusView(
                settings,
                store,
                consensus,
                applier,
                applied,
                parking,
                failStop,
                room,
                members,
                peers,
                diskIdentity,
                listeners,
                () -> leaderKnown,
                () -> caughtUp && !backlog.isBehind());
        this.peerCalls = new PeerCalls(
                incompatible,
                calls,
                reads,
                changes,
                coordinator,
                newCluster,
                diskIdentity,
                founder,
                consensus,
                this::report);
    }

    /** @throws NodeStartException with nothing left open but the store */
    void start() {
        try {
            takePart();
        } catch (RuntimeException notStarted) {
            close();
            throw notStarted;
        }
    }

    private void takePart() {
        // The port first: a member that cannot be reached should not open an election. Calls that come early are
        // refused.
        if (settings.join() && storedIndex() == 0) {
            transport.joinFrom(settings.address());
        }
        transport.start(peerCalls);
        founder.checkStart(transport, consensus.storedTerm() == 0 && storedIndex() == 0);
        applier.attachTables();
        try {
            consensus.start();
        } catch (NodeStartException notStarted) {
            throw moreExact(notStarted);
        }
        if (applier.state().stateMachine().isSnapshotOfOtherCode()) {
            consensus.compactToSnapshot();
        }
        members.are(consensus.state().members());
        time.update();
        String failedMeanwhile = failStop.reason();
        if (failedMeanwhile != null) {
            throw new NodeStartException(NodeStartException.Reason.ENGINE, failedMeanwhile);
        }
        failStop.begin();
        peerCalls.started();
        clock.scheduleWithFixedDelay(this::tick, 0, TICK_MILLIS, TimeUnit.MILLISECONDS);
        catchUp();
    }

    /** Names the cause that this member knows of, and the engine does not. */
    private NodeStartException moreExact(NodeStartException notStarted) {
        String restoreFailure = applier.restoreFailure();
        if (restoreFailure != null) {
            return new NodeStartException(NodeStartException.Reason.STATE_NOT_RESTORED, restoreFailure);
        }
        String failure = failStop.reason();
        if (failure != null) {
            return new NodeStartException(NodeStartException.Reason.ENGINE, failure);
        }
        long first = consensus.state().firstIndex();
        return first > applier.snapshotIndex() + 1 ? SnapshotFile.missing(snapshotDirectory.path(), first) : notStarted;
    }

    /** What may block is done beside the clock, which has deadlines to keep. */
    private void tick() {
        boolean everySecond = ticks++ % TICKS_PER_SECOND == 0;
        endIfFailed();
        parking.look(leaderKnown != null);
        lostMajority.look(leaderKnown != null || peers.reachesVotingMajority());
        if (parking.parked() != null) {
            transfer.leadNoMore("parked");
        }
        time.update();
        peers.ask(everySecond);
        if (everySecond) {
            diskIdentity.look();
            clockWarnings.check();
            keys.check();
            founder.checkPeerList();
            changes.resumeRoleChanges();
            if (caughtUp) {
                format.logChanges();
            }
        }
        if (looking.compareAndSet(false, true)) {
            try {
                disk.execute(() -> lookAfterDisk(everySecond));
            } catch (RejectedExecutionException busyOrClosing) {
                looking.set(false);
            }
        }
    }

    /** Nothing leaves a member that has failed, from the first moment on; the rest has time until the clock comes by. */
    private void endIfFailed() {
        String reason = failStop.reason();
        if (reason == null || ended) {
            return;
        }
        ended = true;
        log.error("Member {} stops taking part: {}", self, reason);
        listeners.failed(reason);
        // On a thread of its own: the engine may be storing a term, and the clock has deadlines to keep.
        MemberThreads.factory(self + "-failing")
                .newThread(() -> consensus.fail(reason))
                .start();
    }

    private void lookAfterDisk(boolean withFiles) {
        try {
            boolean current = caughtUp;
            members.are(consensus.state().members());
            if (current) {
                time.votersAreCurrent();
            }
            founder.stopIfClaimed();
            members.tell(peers.addresses());
            if (leaderKnown == null && diskIdentity.isToLeadFirst()) {
                consensus.stand();
            }
            room.look();
            if (room.isBetterElsewhere()) {
                transfer.leadNoMore("short of room on its disk");
            } else if (applier.checkpoints().isHandOverDue()) {
                transfer.leadNoMore("unable to write checkpoints");
            }
            Consensus.State state = consensus.state();
            backlog.check(state);
            retention.check(consensus.role() == Role.LEADER, state, applier.snapshotIndex());
            renewal.check(applier.snapshotIndex(), applier.appliedIndex());
            backups.replaceDamagedSnapshot();
            snapshots.look();
            if (withFiles && !snapshotDirectory.temporary()) {
                checkFiles();
            }
        } finally {
            looking.set(false);
        }
    }

    /** Ends this member's part if a restart would not find its log and newest snapshot. */
    private void checkFiles() {
        store.checkInPlace();
        applier.checkpoints().tables().checkInPlace();
        Path missing = consensus.missingSnapshot();
        if (missing != null) {
            failStop.fail("The snapshot in " + missing + " was deleted or moved while this member ran, and with it"
                    + " the state that the log continues. If it was moved, stop this member and put it back. If it is lost,"
                    + " start it with an empty data directory while every other member is up: its data then comes from"
                    + " them.");
        }
    }

    /** A linearizable read that succeeds is the proof that this member has seen all that was acknowledged before. */
    private void catchUp() {
        reads.readIndex(CATCH_UP_TRY).whenComplete((index, failure) -> {
            if (failure == null) {
                caughtUp = true;
                log.debug("Member {} has caught up with index {}", self, index);
            } else if (failStop.reason() == null) {
                try {
                    clock.schedule(this::catchUp, TICK_MILLIS, TimeUnit.MILLISECONDS);
                } catch (RejectedExecutionException closing) {
                    log.debug("Member {} closes before it has caught up", self);
                }
            }
        });
    }

    /** To the engine, what a parked state machine passes over counts as applied. */
    private long engineApplied() {
        long engine = consensus.state().appliedIndex();
        // In this order: it parks before anything that it passes over counts.
        Parking.Parked parked = parking.parked();
        return parked == null ? engine : Math.min(engine, parked.appliedIndex());
    }

    private List<String> peersShortOfRoom() {
        return peers.shortOfRoom();
    }

    /** What this member has for certain, also when its engine has stopped. */
    private long storedIndex() {
        return Math.max(consensus.storedIndex(), applier.snapshotIndex());
    }

    private MemberReport.Builder report(String peer, MemberQuery query) {
        members.queried(peer, query);
        MemberReport.Builder report = view.report().setSupportedFormatLevel(format.offered());
        announcements.asked(peer, query, report);
        time.describe(report);
        return report;
    }

    Map<String, String> warnings() {
        Map<String, String> warnings = new TreeMap<>(view.warnings(newCluster, backups));
        String divergence = divergence();
        if (divergence != null) {
            warnings.put("diverged", divergence);
        }
        warnings.compute("checkFailing", (name, none) -> room.warning());
        warnings.compute("certificateNotRenewed", (name, none) -> transport.certificateWarning());
        return warnings;
    }

    /** Why the state is known to be wrong; null if it is not. */
    @Nullable String divergence() {
        return applier.divergence();
    }

    /** See {@link Applier#acceptState}. */
    void acceptState() throws RepairBlockedException {
        applier.acceptState(consensus::entry);
    }

    Map<String, Impairment> impairedMembers() {
        return view.impairedMembers();
    }

    NodeStatus status() {
        return view.status();
    }

    FormatUpgrade format() {
        return format;
    }

    FormatStatus formatStatus() {
        return format.status(caughtUp);
    }

    ClusterTime time() {
        return time;
    }

    KeyBudget keyBudget() {
        return keys.budget();
    }

    KeyRetention keyRetention() {
        return keys.retention();
    }

    /** Routes repair requests to the handler that is created from this member's parts. */
    <T extends MemberTransport.InboundHandler> T serveRepairs(Function<RepairParts, T> handler) {
        T created = handler.apply(new RepairParts(transport, members, diskIdentity, consensus, tables()));
        peerCalls.routeRepairsTo(created);
        return created;
    }

    void serveTrust(MemberTransport.InboundHandler handler) {
        peerCalls.routeTrustTo(handler);
    }

    record RepairParts(
            MemberTransport transport,
            Members members,
            DiskIdentity identity,
            Consensus consensus,
            ReplicaTables tables) {}

    Calls calls() {
        return calls;
    }

    Reads reads() {
        return reads;
    }

    long applyingIndex() {
        return applied.given();
    }

    List<CommittedCommand> commands(long from, int entries) {
        List<CommittedCommand> commands = new ArrayList<>();
        long first = Math.max(from, consensus.state().firstIndex());
        long last = Math.min(first + Math.min(entries, RaftNode.MOST_ENTRIES) - 1, applied.known());
        for (long index = first; index <= last; index++) {
            Consensus.Entry entry = consensus.entry(index);
            CommittedCommand command = entry == null ? null : ExactlyOnce.read(index, entry.term(), entry.bytes());
            if (command != null) {
                commands.add(command);
            }
        }
        return commands;
    }

    boolean handOverLeadership(Duration timeout) {
        return transfer.handOver(timeout);
    }

    MembershipChanges changes() {
        return changes;
    }

    CompletableFuture<Long> snapshot() {
        return snapshots.now();
    }

    private void membersChanged(Membership before, Membership now) {
        listeners.membersChanged(now);
        Set<String> removed = before.all();
        removed.removeAll(now.all());
        diskIdentity.left(removed);
    }

    CompletableFuture<Void> recover() {
        return recovery.recover();
    }

    void backUp(OutputStream out) throws IOException {
        backups.backUp(out);
    }

    /** Why this member serves nobody, as a clause; null if it does. */
    @Nullable String absence() {
        return diskIdentity.isRemoved() ? "this member was removed from the cluster" : null;
    }

    @Override
    public Outcome apply(long index, long term, ByteBuffer entry) {
        Outcome outcome = applier.apply(index, term, entry);
        snapshots.applied();
        return outcome;
    }

    @Override
    public SnapshotWriter snapshotWriter() throws IOException {
        return applier.snapshot();
    }

    @Override
    public ReplicaTables tables() {
        return applier.checkpoints();
    }

    @Override
    public void restore(long index, Path file) throws IOException {
        applier.restore(index, file);
    }

    @Override
    public void leaderChanged(long term, @Nullable String leaderId) {
        founder.leaderChanged(leaderId);
        format.leaderChanged(leaderId);
        leaderKnown = leaderId;
        if (leaderId == null) {
            log.info("Member {}: no leader is known any more, term {}", self, term);
        } else if (leaderId.equals(self)) {
            diskIdentity.belongs();
            log.info("Member {} leads cluster '{}' in term {}", self, settings.clusterName(), term);
        } else {
            log.info("Member {} follows leader {} in term {}", self, leaderId, term);
        }
        listeners.leaderChanged(term, leaderId);
    }

    @Override
    public void timed(TimingListener.Step step, long nanos) {
        listeners.timed(step, nanos);
    }

    @Override
    public void electionStarted(long term) {
        listeners.electionStarted(term);
    }

    @Override
    public void failed(String reason) {
        failStop.fail(reason);
    }

    @Override
    public @Nullable String silence() {
        return failStop.refusal();
    }

    @Override
    public @Nullable String refusalOfIncoming(String peer, PeerMessage request) {
        retention.received(peer, request);
        String refusal = refusalAfterRecovery(request);
        refusal = refusal != null ? refusal : members.refusalOfIncoming(peer, request);
        refusal = refusal != null ? refusal : diskIdentity.refusalOfIncoming(peer, request);
        refusal = refusal != null ? refusal : parking.refusalOfIncoming(request);
        return refusal != null ? refusal : room.refusalOfIncoming(request);
    }

    @Override
    public @Nullable String refusalOfOutgoing(String peer, PeerMessage request) {
        renewal.sending(request);
        retention.sending(peer, request);
        String refusal = refusalAfterRecovery(request);
        refusal = refusal != null ? refusal : incompatible.refusal(peer);
        refusal = refusal != null ? refusal : backlog.refusalOfOutgoing(request);
        refusal = refusal != null ? refusal : diskIdentity.refusalOfOutgoing(peer, request);
        refusal = refusal != null ? refusal : parking.refusalOfOutgoing(request);
        return refusal != null ? refusal : room.refusalOfOutgoing(request);
    }

    /** Members that return after a recovery must not resume the old cluster. Those that have served go on: it was a mistake. */
    private @Nullable String refusalAfterRecovery(PeerMessage request) {
        String restored = newCluster.refusal();
        return restored == null && !caughtUp && request.seeksVote() ? peers.replacement() : restored;
    }

    @Override
    public boolean lostDisk() {
        return diskIdentity.lostDisk();
    }

    void close() {
        failStop.end();
        boolean stopped = consensus.stop();
        pending.stop("it was closed");
        transport.close();
        asking.shutdownNow();
        clock.shutdownNow();
        transfer.close();
        changes.close();
        disk.shutdownNow();
        snapshots.close();
        applier.checkpoints().tables().close();
        if (stopped) {
            store.close();
        } else {
            // The engine may still be inside the store; closing under it could crash the process.
            log.warn("Member {} did not stop in time; its data directory stays locked until the process ends", self);
        }
        snapshotDirectory.release();
    }
}
