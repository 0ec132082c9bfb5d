package io.raftify.member.progress;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftify.member.apply.Applier;
import io.raftify.member.apply.ApplyParts;
import io.raftify.member.apply.BacklogRoom;
import io.raftify.member.apply.Snapshots;
import io.raftify.member.calls.CallParts;
import io.raftify.member.common.MemberCall;
import io.raftify.member.common.MemberContext;
import io.raftify.member.common.MemberThreads;
import io.raftify.member.consensus.Consensus;
import io.raftify.member.consensus.PeerMessage;
import io.raftify.member.peers.PeerParts;
import io.raftify.member.wire.Pulse;
import io.raftify.member.wire.Pulse.Obstacle;
import io.raftify.seam.StallReferee;
import io.raftify.transport.MemberTransport;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link ProgressRule} of a member, exchanges its pulses and acts on its conclusions. Thread-safe.
 *
 * <p>This has to work while the rest of the member is stuck. So it has a thread of its own, which never logs, writes or waits for the
 * engine, and no public method blocks.
 */
public final class ProgressWatch implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(ProgressWatch.class);

    private static final int MAX_WAITING_LOG_LINES = 16;

    private static final Assessment NOTHING_KNOWN = new Assessment(
            Pulse.getDefaultInstance(),
            true,
            false,
            false,
            new Step.None(),
            false,
            null,
            false,
            false,
            Collections.emptySortedMap());

    private final MemberContext context;
    private final String self;
    private final Timing timing;
    private final Consensus consensus;
    private final Applier applier;
    private final PeerParts peers;
    private final CallParts calls;
    private final StallReferee referee;
    private final Observer observer;
    private final LeaderNews news;
    private final QueryHolds holds;
    private final ScheduledExecutorService thread;
    private final ExecutorService trials;
    private final ExecutorService logging;
    private final Set<String> arrived = ConcurrentHashMap.newKeySet();

    /** Guarded by itself. */
    private final ProgressRule rule;

    private volatile Assessment latest = NOTHING_KNOWN;

    /** Null until the first observation. */
    private volatile @Nullable ByteString pulse;

    /**
     * @param caughtUp whether the member has caught up with a leader since its start
     * @param leaderChanged told the term and its leader, or null if none is known; must not block
     */
    public ProgressWatch(
            MemberContext context,
            Timing timing,
            Consensus consensus,
            ApplyParts apply,
            Snapshots snapshots,
            BacklogRoom backlog,
            PeerParts peers,
            CallParts calls,
            BooleanSupplier caughtUp,
            BiConsumer<Long, @Nullable String> leaderChanged) {
        this.context = context;
        this.self = context.self();
        this.timing = timing;
        this.consensus = consensus;
        this.applier = apply.applier();
        this.peers = peers;
        this.calls = calls;
        this.referee = applier.referee();
        this.observer =
                new Observer(consensus, apply, backlog, peers, calls, snapshots::isCapturingForBackup, caughtUp);
        this.news = new LeaderNews(context.leader(), leaderChanged);
        this.holds = new QueryHolds(timing, this::advise);
        this.rule = new ProgressRule(
                self, timing, System.nanoTime(), (term, answers) -> referee.endAnswers(term, answers.toByteArray()));
        this.thread = MemberThreads.clock(self + "-progress");
        this.trials = MemberThreads.pool(self + "-progress-trial", 1, 1);
        this.logging = MemberThreads.pool(self + "-progress-log", 1, MAX_WAITING_LOG_LINES);
    }

    /** To be called once the engine runs. */
    public void start() {
        var unused = thread.scheduleWithFixedDelay(this::look, 0, ProgressRule.PERIOD.toNanos(), TimeUnit.NANOSECONDS);
    }

    private void look() {
        try {
            if (context.failStop().refusal() == null) {
                act(assess());
            } else {
                latest = NOTHING_KNOWN;
            }
        } catch (RuntimeException failure) {
            inBackground(logging, () -> log.warn("Member {} could not check its progress, and retries", self, failure));
        }
    }

    private Assessment assess() {
        Set<String> callers = new HashSet<>(arrived);
        arrived.removeAll(callers);
        holds.look(System.nanoTime(), referee.blockingQuery(), latest.pulse().getLeads());
        Observation own = observer.observe(news.followedTerm(), callers, leaderAnswers(), holds);
        synchronized (rule) {
            return rule.look(System.nanoTime(), own);
        }
    }

    private ByteString leaderAnswers() {
        synchronized (rule) {
            return rule.leaderAnswers();
        }
    }

    private void act(Assessment now) {
        Assessment before = latest;
        latest = now;
        calls.intake().drain(now.step() instanceof Step.Drain || now.step() instanceof Step.Resign);
        calls.queue().heldUpByQuery(holds.isLong(System.nanoTime()));
        // Before the successor is asked, so that it knows of the doubled patience.
        sendPulse(now.pulse());
        if (now.step() instanceof Step.Resign resign) {
            stepAside(now.pulse().getTerm(), resign.successor());
        }
        if (now.step() instanceof Step.AwaitProofs && !(before.step() instanceof Step.AwaitProofs)) {
            inBackground(logging, this::warnOfMissingProofs);
        }
        if (now.beginsTrial()) {
            inBackground(trials, this::runTrial);
        }
        peers.backlog().furtherPeersStand(now.furtherPeersStand());
        news.heard(now.leader(), now.late());
        if (!now.stalled().keySet().equals(before.stalled().keySet())) {
            referee.stalled(now.stalled().keySet());
        }
        logChanges(before.stalled(), now.stalled());
    }

    private void stepAside(long term, String successor) {
        consensus.resign(term, successor);
        news.steppedAside(term);
        inBackground(logging, () -> log.warn("Member {} steps aside for {} in term {}", self, successor, term));
        holds.steppedAside(System.nanoTime());
    }

    private void warnOfMissingProofs() {
        log.warn(
                "Member {} makes no progress as the leader, but stays, because an election would probably fail. Too few of the other"
                        + " voters can complete a durable write within {} ms. Check their disks, or raise raftify.election.timeout",
                self,
                TimeUnit.NANOSECONDS.toMillis(timing.slowestWrite()));
    }

    private void runTrial() {
        Trial trial = Trial.run(context.store(), applier::isInLongQuery);
        synchronized (rule) {
            rule.trialEnded(System.nanoTime(), trial);
        }
    }

    private void advise(QueryHolds.Report report) {
        inBackground(logging, () -> {
            String advice = report.query().advice(report.held(), report.steppedAside());
            if (advice != null) {
                log.warn("Member {}: {}", self, advice);
            }
        });
    }

    private void sendPulse(Pulse own) {
        ByteString payload =
                own.toBuilder().setCluster(peers.identity().cluster()).build().toByteString();
        pulse = payload;
        MemberTransport transport = context.transport();
        for (String peer : peers.members().others()) {
            if (transport.connected(peer)) {
                transport.call(peer, MemberCall.PULSE, payload, Duration.ofNanos(timing.unit()), (answer, failure) -> {
                    if (answer != null) {
                        hear(peer, answer, true);
                    }
                });
            }
        }
    }

    private void logChanges(Map<String, Obstacle> before, Map<String, Obstacle> now) {
        now.forEach((member, obstacle) -> {
            if (isWorthAWarning(obstacle) && obstacle != before.get(member)) {
                inBackground(logging, () -> log.warn("{}", Obstacles.describe(member, obstacle)));
            }
        });
        Obstacle own = before.get(self);
        if (own != null && isWorthAWarning(own) && !now.containsKey(self)) {
            inBackground(logging, () -> log.info("Member {} makes progress again", self));
        }
    }

    /** A large snapshot takes long, and the leader's {@code ReplicationWatch} warns if it takes too long. */
    private static boolean isWorthAWarning(Obstacle obstacle) {
        return obstacle != Obstacle.SNAPSHOT;
    }

    private static void inBackground(ExecutorService executor, Runnable task) {
        try {
            executor.execute(task);
        } catch (RejectedExecutionException blockedOrClosing) {
            // Logging this would block too. The warnings of the members still name the stall.
        }
    }

    /** Any call of a peer has arrived. */
    public void arrived(String peer) {
        if (!arrived.contains(peer)) {
            arrived.add(peer);
        }
    }

    /** Takes a peer's pulse, and answers with this member's. */
    public void receive(String peer, ByteString payload, MemberTransport.Responder responder) {
        ByteString own = pulse;
        if (own == null || context.failStop().refusal() != null) {
            responder.refuse("this member is not running");
        } else if (hear(peer, payload, false)) {
            responder.answer(own);
        } else {
            responder.refuse("the pulse could not be read, or does not come from a member of this cluster");
        }
    }

    /** Returns whether the pulse counts. */
    private boolean hear(String peer, ByteString payload, boolean answer) {
        Pulse heard;
        try {
            heard = Pulse.parseFrom(payload);
        } catch (InvalidProtocolBufferException unreadable) {
            return false;
        }
        if (peers.identity().isAnotherCluster(heard.getCluster())
                || !peers.members().others().contains(peer)) {
            return false;
        }
        synchronized (rule) {
            rule.heard(peer, heard, answer);
        }
        return true;
    }

    /** The apply thread has reached a change of the leader. */
    public void leaderChanged(long term, @Nullable String leader) {
        news.applied(term, leader);
    }

    /** False if this member cannot serve while another one can. */
    public boolean serves() {
        return latest.serves();
    }

    public FurthestVoter furthestVoter() {
        Set<String> voters = peers.members().now().voters();
        synchronized (rule) {
            return rule.furthestOf(voters);
        }
    }

    public boolean isStalled(String member) {
        return latest.stalled().containsKey(member);
    }

    /** See {@link io.raftify.seam.InternalNode#stalledMembers}. */
    public Map<String, String> stalledMembers() {
        Map<String, String> described = new TreeMap<>();
        latest.stalled().forEach((member, obstacle) -> {
            if (isWorthAWarning(obstacle)) {
                described.put(member, Obstacles.describe(member, obstacle));
            }
        });
        return described;
    }

    /** Why a peer's request may not be dealt with; null if it may. */
    public @Nullable String refusalOfIncoming(PeerMessage request) {
        return request.kind() == PeerMessage.Kind.TAKE_OVER ? refusalToLead(latest.declinesTransfer()) : null;
    }

    /** Why a request may not be sent to a peer; null if it may. */
    public @Nullable String refusalOfOutgoing(PeerMessage request) {
        return switch (request.kind()) {
            case PRE_VOTE -> refusalToLead(latest.declines());
            // The followers elect another leader once this one is silent, whatever its engine is stuck in.
            case APPEND, INSTALL_SNAPSHOT ->
                consensus.hasResigned(request.term()) ? self + " has stepped aside in this term" : null;
            case VOTE, SNAPSHOT_PART, TAKE_OVER -> null;
        };
    }

    private @Nullable String refusalToLead(boolean declines) {
        return declines ? self + " is stalled, and another voter can lead" : null;
    }

    @Override
    public void close() {
        thread.shutdownNow();
        trials.shutdownNow();
        logging.shutdown();
    }
}
