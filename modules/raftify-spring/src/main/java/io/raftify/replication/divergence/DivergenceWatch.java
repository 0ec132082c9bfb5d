package io.raftify.replication.divergence;

import io.raftify.internal.DaemonThreads;
import io.raftify.node.NodeStatus;
import io.raftify.node.PeerStatus;
import io.raftify.node.RaftNode;
import io.raftify.node.RaftNodeListener;
import io.raftify.replication.divergence.Verification.Standing;
import io.raftify.replication.state.CodeVersion;
import io.raftify.replication.state.FieldForm;
import io.raftify.replication.state.KeyOrders;
import io.raftify.replication.wire.Checkpoint;
import io.raftify.replication.wire.DigestReport;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the other members the digests of this one's state and compares them with theirs. A member that finds itself to be
 * the odd one stops serving, and says in which beans and fields it differs.
 *
 * <p>Compares on a thread of its own: it is told of digests by threads of the member.
 */
public final class DivergenceWatch implements RaftNodeListener, AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(DivergenceWatch.class);

    /** Under which digests are announced. */
    public static final String PART = "digests";

    /** The digests of some members are there before those of others. */
    private static final Duration PATIENCE_WITH_OTHERS = Duration.ofSeconds(5);

    /** Digests of all members come within moments of each other. */
    private static final Duration TOGETHER = Duration.ofMillis(100);

    private static final long TICK_MILLIS = 100;
    private static final int TICKS_PER_SECOND = 10;

    private final RaftNode member;
    private final Divergence divergence;
    private final Listener listener;
    private final PeerVersions versions;
    private final Verification verification;
    private final Answers answers;
    private final Takeover takeover;
    private final DigestExchange exchange;
    private final LeaderRepair repair;
    private final DigestJudge judge;
    private final Verdicts verdicts;
    private volatile LongSupplier lastCommand = () -> 0;

    /** The newest digest's index and the members that agree on it. Used by the comparing thread, like the next two. */
    private long agreedIndex = -1;

    private Set<String> agreeing = Set.of();

    /** Whether a verdict or a verification waits for the leader's results. */
    private boolean postponed;

    private int ticks;

    /** The undecided difference from a leader. It outlasts the digests of a peer that restarts. Used by the comparing thread. */
    private @Nullable Dispute dispute;

    private record Dispute(Checkpoint mine, Set<String> peers, Set<String> fields, boolean otherSideAnswered) {}

    private final ScheduledExecutorService comparing = DaemonThreads.executor("raftify-divergence-watch", 1);

    /** One comparison that waits is enough: it sees everything there is then. */
    private final AtomicBoolean oneWaits = new AtomicBoolean();

    /** Whether members differ without a majority, and are compared again after some patience. Used by the comparing thread. */
    private boolean undecided;

    /**
     * Once an operator has chosen a state, the digests up to this index are not judged again: members that wait for their repair
     * still announce them. Used by the comparing thread.
     */
    private long disputedThrough;

    /** Whom it tells, beside the log of the application. */
    @FunctionalInterface
    public interface Listener {

        /**
         * The states of members differ; said once of an index, unless more becomes known of it.
         *
         * @param index the entry after which they were compared
         * @param members those that differ from a majority; empty if there is none
         * @param fields where they differ
         */
        void diverged(long index, Set<String> members, Set<String> fields);
    }

    /**
     * @param sameBuild whether a peer of the member is known to run the build of the application that runs here: what
     *     another one writes in another form need not be another value
     */
    public DivergenceWatch(
            RaftNode member,
            Divergence divergence,
            Verification verification,
            Answers answers,
            LeaderRepair repair,
            BiPredicate<RaftNode, String> sameBuild,
            Listener listener) {
        this.member = member;
        this.divergence = divergence;
        this.listener = listener;
        this.versions = new PeerVersions(member);
        this.verification = verification;
        this.answers = answers;
        this.repair = repair;
        versions.silenceWhile(() -> answers.rollout().isOn());
        this.exchange = new DigestExchange(member, divergence, verification, answers);
        this.takeover = new Takeover(member, verification, versions);
        this.judge = new DigestJudge(member, versions, answers, repair, sameBuild);
        this.verdicts = new Verdicts(
                member,
                divergence,
                verification,
                judge,
                listener,
                this::announceOwn,
                task -> later(PATIENCE_WITH_OTHERS, task));
    }

    /**
     * Tells the other members which version runs here, and starts to verify this state against the deciding one. To be called once,
     * before the member starts.
     */
    public void runs(
            Supplier<CodeVersion> version,
            SharedSettings settings,
            List<FieldForm> looseForms,
            KeyOrders keyOrders,
            LongSupplier lastCommand) {
        if (!versions.announce(version.get(), looseForms, keyOrders)) {
            return;
        }
        this.lastCommand = lastCommand;
        repair.start(settings.build(), judge::neverVotes);
        answers.activate(settings.build(), new Answers.Context() {
            @Override
            public boolean anyPeerRunsOtherCode() {
                return versions.anyOtherBuild();
            }

            @Override
            public String unverified() {
                return takeover.reason();
            }

            @Override
            public void leadsUnverified() {
                later(Duration.ZERO, DivergenceWatch.this::checkTakeover);
            }
        });
        settings.start(member, () -> {
            answers.runs(settings.build());
            versions.replace(version.get());
        });
        member.addWarning("leaderUnverified", takeover::warning);
        announceOwn();
        var unused = comparing.scheduleWithFixedDelay(this::tick, TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void tick() {
        try {
            boolean everySecond = ++ticks % TICKS_PER_SECOND == 0;
            answers.rollout().check();
            if (verification.isAwaited()) {
                answers.rollout().refreshPeers();
            }
            if (exchange.isOutdated()) {
                announceOwn();
            } else if (postponed && everySecond) {
                compareSoon();
            }
            if (verification.isUnverified()) {
                checkTakeover();
            } else if (divergence.reason() == null) {
                repair.check(lastCommand.getAsLong());
                if (versions.anyOtherBuild() && !answers.rollout().isOn()) {
                    takeover.switchIfOutnumbered(member.status(), exchange::verifiesItsState);
                }
                if (!versions.anyOtherBuild() || !answers.isForeign()) {
                    takeover.keepVerification();
                }
            }
        } catch (RuntimeException failure) {
            log.warn("The comparison with the other members failed, and is repeated", failure);
        }
    }

    private void checkTakeover() {
        NodeStatus status = member.status();
        boolean leads = status.leading() && answers.leadsIn(status.term());
        if (leads) {
            // An earlier agreement may precede the latest doubt.
            compare(false);
        }
        takeover.check(
                status,
                leads && divergence.reason() == null,
                agreedIndex == lastCommand.getAsLong() ? agreeing : Set.of(),
                !verification.isDisputed()
                        && verification.contradiction() == null
                        && !(verification.hasForeignDoubt() && answers.rollout().isOn()));
    }

    public PeerVersions versions() {
        return versions;
    }

    /** To be called before the member starts. */
    public void begin() {
        String remembered = divergence.reason();
        if (remembered != null) {
            log.error("This member does not serve, as was found before it was started: {}.", remembered);
        }
        divergence.onDigests(this::announceOwn);
        member.addListener(this);
        member.addWarning("checkFailing", exchange::warning);
        member.addWarning("statesDiffer", verdicts::stalemate);
    }

    private void announceOwn() {
        exchange.announce();
        compareSoon();
    }

    @Override
    public void announced(String nodeId) {
        compareSoon();
    }

    @Override
    public void leaderChanged(long term, @Nullable String leaderId) {
        compareSoon();
    }

    @Override
    public void membersChanged(Set<String> voters, Set<String> learners) {
        compareSoon();
    }

    private void compareSoon() {
        if (oneWaits.compareAndSet(false, true)) {
            later(TOGETHER, () -> {
                oneWaits.set(false);
                compare(false);
            });
        }
    }

    private void later(Duration wait, Runnable task) {
        comparing.schedule(task, wait.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** @param patienceIsOver whether it is to be said that no majority is right */
    private void compare(boolean patienceIsOver) {
        NodeStatus status = member.status();
        answers.disabled().refresh(status);
        repair.reconsider();
        boolean standsBy = answers.rollout().isOn() || verification.contradiction() != null;
        if (standsBy) {
            exchange.verifyByPeers(status, versions);
        }
        Map<String, DigestReport> reports = reports(status, standsBy);
        DigestReport own = exchange.own();
        verdicts.forgetAllBut(own.getCheckpointsList());
        boolean awaitsChoice = divergence.awaitsChoice();
        if (awaitsChoice) {
            reports.values().stream()
                    .flatMap(report -> report.getCheckpointsList().stream())
                    .forEach(theirs -> disputedThrough = Math.max(disputedThrough, theirs.getIndex()));
        }
        boolean disputed = false;
        postponed = false;
        // What a member has answered from a state that was already wrong gives it no authority.
        Set<String> discredited = new HashSet<>();
        for (Checkpoint mine : own.getCheckpointsList()) {
            if (standsBy && mine.getIndex() < own.getVotesFrom()) {
                continue;
            }
            if (!awaitsChoice && mine.getIndex() <= Math.max(disputedThrough, repair.settledThrough())) {
                // A repair on an idle cluster produces no later digest.
                repair.agreed(mine.getIndex(), sharing(mine, reports, status.nodeId()), status);
                continue;
            }
            Map<String, Checkpoint> taken = new TreeMap<>();
            taken.put(status.nodeId(), mine);
            reports.forEach((peer, report) -> report.getCheckpointsList().stream()
                    .filter(theirs -> theirs.getIndex() == mine.getIndex())
                    .filter(theirs -> !standsBy || theirs.getIndex() >= report.getVotesFrom())
                    .forEach(theirs -> taken.put(peer, theirs)));
            Map<String, Standing> standings = new TreeMap<>();
            for (String id : taken.keySet()) {
                long index = discredited.contains(id) ? 0 : mine.getIndex();
                standings.put(
                        id,
                        DigestExchange.standing(reports.getOrDefault(id, own)).at(index));
            }
            DigestVote vote = verdicts.uphold(
                    status.nodeId(),
                    mine.getIndex(),
                    taken.keySet(),
                    judge.vote(taken, standings, status, verdict -> patienceIsOver || verdicts.wasTold(verdict)));
            Set<String> unchecked = DigestJudge.awaitedResults(vote, standings, mine.getIndex());
            if (!unchecked.isEmpty()) {
                disputed = true;
                status.peers().stream()
                        .filter(peer -> !peer.connected() || peer.parked() != null)
                        .forEach(peer -> unchecked.remove(peer.nodeId()));
                if (unchecked.isEmpty()) {
                    continue;
                }
                postponed = true;
                var unused = verification.request(false);
                break;
            }
            if (!vote.agreed() && prevails(mine.getIndex(), vote, taken.keySet(), reports, status)) {
                continue;
            }
            discredited.addAll(vote.odd());
            if (!vote.undecided() && !vote.odd().contains(status.nodeId())) {
                standings.keySet().removeAll(vote.odd());
                repair.agreed(mine.getIndex(), standings.keySet(), status);
                agree(status.nodeId(), mine, standings);
            }
            if (vote.undecided() || taken.size() > (status.peers().size() + 1) / 2) {
                // Oldest first, so a later decision overrides it.
                disputed = vote.undecided();
                if (disputed && mine.getIndex() <= answers.lastFollowed() && differsFromLeader(taken, status)) {
                    Set<String> peers = new TreeSet<>(taken.keySet());
                    peers.remove(status.nodeId());
                    boolean othersVerified = standings.entrySet().stream()
                            .anyMatch(each -> peers.contains(each.getKey())
                                    && each.getValue().verified() >= mine.getIndex());
                    dispute = new Dispute(mine, peers, vote.fields(), othersVerified);
                } else if (dispute != null && mine.getIndex() >= dispute.mine().getIndex()) {
                    dispute = null;
                }
            }
            if (verdicts.wasTold(vote)) {
                verdicts.lasts(mine.getIndex(), vote);
            } else if (vote.undecided() && !patienceIsOver) {
                compareOnceMore();
            } else if (!vote.agreed()) {
                verdicts.tell(status.nodeId(), mine, taken, vote);
            }
        }
        boolean againstLeader = remainsInDispute(own, status);
        verdicts.disputedAfter(
                dispute == null ? 0 : dispute.mine().getIndex(), dispute != null && dispute.otherSideAnswered());
        divergence.undecided(disputed || againstLeader);
        if (!disputed && !againstLeader) {
            verdicts.endStalemate();
        }
    }

    /** Stops serving if the other side has gone over to another build, and so can never be compared again. */
    private boolean remainsInDispute(DigestReport own, NodeStatus status) {
        Dispute open = dispute;
        if (open == null) {
            return false;
        }
        List<String> others = status.peers().stream()
                .map(PeerStatus::nodeId)
                .filter(open.peers()::contains)
                .toList();
        if (divergence.reason() != null
                || member.divergedPeers().containsAll(others)
                || !own.getCheckpointsList().contains(open.mine())
                || open.mine().getIndex() <= Math.max(disputedThrough, repair.settledThrough())) {
            dispute = null;
        } else if (others.stream().allMatch(judge::neverVotes)) {
            verdicts.stopServing(
                    status.nodeId(),
                    open.mine(),
                    "the state of member " + status.nodeId() + " differs from that of " + others + ", "
                            + Divergence.ANSWERED + ", after entry "
                            + open.mine().getIndex() + " in "
                            + open.fields() + ": " + judge.cause(status.nodeId(), Set.of()));
        }
        return dispute != null;
    }

    /** A difference from an earlier leader still counts, because that one has answered the callers. */
    private boolean differsFromLeader(Map<String, Checkpoint> taken, NodeStatus status) {
        Map<String, Checkpoint> pair = new TreeMap<>(taken);
        pair.keySet().removeIf(id -> !id.equals(status.nodeId()) && !id.equals(status.leaderId()));
        return verification.isDisputed()
                || verification.mismatch() != null
                || !DigestVote.of(pair, pair.size()).agreed();
    }

    private static Set<String> sharing(Checkpoint mine, Map<String, DigestReport> reports, String self) {
        Set<String> members = new HashSet<>(Set.of(self));
        reports.forEach((peer, report) -> {
            if (report.getCheckpointsList().contains(mine)) {
                members.add(peer);
            }
        });
        return members;
    }

    /** Whether this member's state counts although it has no majority, and the others are to be repaired from it. */
    private boolean prevails(
            long index, DigestVote vote, Set<String> members, Map<String, DigestReport> reports, NodeStatus status) {
        String self = status.nodeId();
        if (divergence.reason() != null || members.stream().anyMatch(id -> judge.runsOtherVersion(self, id))) {
            return false;
        }
        Set<String> peers = new TreeSet<>(members);
        peers.remove(self);
        if (repair.isDecided(index, peers)) {
            return true;
        }
        Set<String> otherOutcome =
                reports.values().stream().map(DigestReport::getOtherOutcome).collect(Collectors.toSet());
        boolean lacksMajority = vote.odd().equals(members) || vote.answered().contains(self);
        if (!lacksMajority || !repair.decide(index, vote, otherOutcome, status)) {
            return false;
        }
        peers.retainAll(vote.odd());
        log.error(
                "The state of {} differs from that of {}, {}, after entry {} in {}. They stop serving until they are"
                        + " repaired from it.",
                peers,
                self,
                Divergence.ANSWERED,
                index,
                vote.fields());
        listener.diverged(index, peers, vote.fields());
        return true;
    }

    /** These members had the same state as this one, as far as it can be compared. */
    private void agree(String self, Checkpoint mine, Map<String, Standing> standings) {
        agreedIndex = mine.getIndex();
        agreeing = Set.copyOf(standings.keySet());
        if (!verification.isUnverified()
                || divergence.reason() != null
                || !divergence.digests().getCheckpointsList().contains(mine)) {
            return;
        }
        for (Map.Entry<String, Standing> peer : standings.entrySet()) {
            if (peer.getValue().verified() <= verification.standing().verified()) {
                continue;
            }
            String mismatch = verification.mismatch();
            Set<String> uncompared = versions.uncomparedWith(peer.getKey());
            if (mismatch != null && verification.isSuspect() && !uncompared.isEmpty()) {
                verdicts.stopServing(
                        self,
                        mine,
                        "the state of member " + self + " cannot be compared in " + uncompared + " with that of "
                                + peer.getKey() + ", " + Divergence.ANSWERED + ": " + Divergence.DIFFERENT_CODE
                                + ", and " + mismatch);
                return;
            }
            long checked = verification.standing().checked();
            if (uncompared.isEmpty() || checked >= mine.getIndex()) {
                verification.matched(peer.getValue());
            } else {
                // The results are all that can be compared.
                postponed = true;
                var unused = verification.request(false);
            }
        }
    }

    /** Those that are not heard yet may say who is right. */
    private void compareOnceMore() {
        if (!undecided) {
            undecided = true;
            later(PATIENCE_WITH_OTHERS, () -> {
                undecided = false;
                compare(true);
            });
        }
    }

    /** The digests of the peers, as far as they are comparable with those here. */
    private Map<String, DigestReport> reports(NodeStatus status, boolean ownBuildOnly) {
        Map<String, DigestReport> reports = new TreeMap<>();
        for (PeerStatus peer : status.peers()) {
            DigestReport report = exchange.announcedBy(peer.nodeId());
            DigestReport comparable = report != null && judge.runsOtherVersion(status.nodeId(), peer.nodeId())
                    ? versions.translate(peer.nodeId(), report)
                    : report;
            if (comparable != null && !(ownBuildOnly && versions.otherBuild(peer.nodeId()) != 0)) {
                reports.put(peer.nodeId(), comparable);
            }
        }
        return reports;
    }

    @Override
    public void close() {
        comparing.shutdownNow();
    }
}
