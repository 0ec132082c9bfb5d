package io.raftify.replication.divergence;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftify.internal.DaemonThreads;
import io.raftify.node.NodeStatus;
import io.raftify.node.PeerStatus;
import io.raftify.node.RaftNode;
import io.raftify.node.RaftNodeListener;
import io.raftify.replication.state.CodeVersion;
import io.raftify.replication.state.FieldForm;
import io.raftify.replication.state.KeyOrders;
import io.raftify.replication.wire.Checkpoint;
import io.raftify.replication.wire.DigestReport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the other members the digests of this one's state and compares them with theirs. A member that finds itself to be
 * the odd one stops serving, and says in which beans and fields it differs.
 *
 * <p>This is the vote of preview 4. It counts wherever the {@linkplain io.raftify.replication.agreement.Agreement rules} do not
 * compare the states at marks in the log: beside a member of an earlier release, with a wrapped state machine, and in plain
 * Spring without {@code HistoryGuard.start()}. Nothing else compares the states in those three cases.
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

    /** Beside the digests, members announce what their builds have. */
    private static final int MOST_BYTES = 32 << 10;

    /** What it would answer as leader may be wrong; on a quiet cluster nothing else ends its leadership. */
    private static final Duration HAND_OVER_WAIT = Duration.ofSeconds(5);

    private final RaftNode member;
    private final Divergence divergence;
    private final DisabledCommands disabled;
    private final @Nullable Path directory;
    private final BiPredicate<RaftNode, String> sameBuild;
    private final BooleanSupplier votes;
    private final Listener listener;
    private final PeerVersions versions;
    private volatile boolean unannounced;
    private volatile @Nullable String stalemate;

    /** The differences that were reported, by index. Used by the comparing thread. */
    private final Map<Long, DigestVote> told = new HashMap<>();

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
     * @param directory where the disabled commands are stored; null without a data directory
     * @param votes whether the members vote on announced digests now
     */
    public DivergenceWatch(
            RaftNode member,
            Divergence divergence,
            DisabledCommands disabled,
            @Nullable Path directory,
            BiPredicate<RaftNode, String> sameBuild,
            BooleanSupplier votes,
            Listener listener) {
        this.member = member;
        this.divergence = divergence;
        this.disabled = disabled;
        this.directory = directory;
        this.sameBuild = sameBuild;
        this.votes = votes;
        this.listener = listener;
        this.versions = new PeerVersions(member);
    }

    /** Tells the other members which version runs here. To be called once, before the member starts. */
    public void runs(
            Supplier<CodeVersion> version, SharedSettings settings, List<FieldForm> looseForms, KeyOrders keyOrders) {
        boolean announced = versions.announce(version.get(), looseForms, keyOrders);
        disabled.start(member, settings.build(), directory);
        settings.start(member, () -> {
            disabled.runs(settings.build());
            if (announced) {
                versions.replace(version.get());
            }
        });
    }

    public Listener listener() {
        return listener;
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
        member.addWarning(
                "checkFailing",
                () -> unannounced
                        ? "This member's state is not compared with that of others, because its digests do not fit into its announcements. Announce less."
                        : null);
        member.addWarning("statesDiffer", () -> stalemate);
    }

    /** Synchronized, so that an older report never replaces a newer one. */
    private synchronized void announceOwn() {
        DigestReport.Builder own = divergence.digests().toBuilder();
        while (own.getCheckpointsCount() > 1 && own.build().getSerializedSize() > MOST_BYTES) {
            own.removeCheckpoints(0);
        }
        try {
            member.announce(PART, own.build().toByteArray());
            unannounced = false;
        } catch (IllegalArgumentException tooMuch) {
            unannounced = true;
            log.warn(
                    "The digests of this member's state are not announced, so that it cannot be compared with that of others:"
                            + " {} Let the application announce less.",
                    tooMuch.getMessage());
        }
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
        disabled.refresh(status);
        String self = status.nodeId();
        Map<String, DigestReport> reports = reports(status);
        List<Checkpoint> own = votes.getAsBoolean() ? divergence.digests().getCheckpointsList() : List.of();
        told.keySet().retainAll(own.stream().map(Checkpoint::getIndex).toList());
        boolean awaitsChoice = divergence.awaitsChoice();
        if (awaitsChoice) {
            reports.values().stream()
                    .flatMap(report -> report.getCheckpointsList().stream())
                    .forEach(theirs -> disputedThrough = Math.max(disputedThrough, theirs.getIndex()));
        }
        boolean disputed = false;
        for (Checkpoint mine : own) {
            if (!awaitsChoice && mine.getIndex() <= disputedThrough) {
                continue;
            }
            Map<String, Checkpoint> taken = new TreeMap<>(Map.of(self, mine));
            reports.forEach((peer, report) -> report.getCheckpointsList().stream()
                    .filter(theirs -> theirs.getIndex() == mine.getIndex())
                    .forEach(theirs -> taken.put(peer, theirs)));
            DigestVote vote = vote(self, mine.getIndex(), taken, status.peers().size() + 1);
            if (vote.undecided() || taken.size() > (status.peers().size() + 1) / 2) {
                // Oldest first, so a later decision overrides it.
                disputed = vote.undecided();
            }
            if (told.containsValue(vote)) {
                told.put(mine.getIndex(), vote);
            } else if (vote.undecided() && !patienceIsOver) {
                compareOnceMore();
            } else if (!vote.agreed()) {
                tell(self, mine, taken, vote);
            }
        }
        divergence.undecided(disputed);
        if (!disputed) {
            stalemate = null;
        }
    }

    /** All members vote on the fields they share. If they agree, those of this version vote on all of its fields. */
    private DigestVote vote(String self, long index, Map<String, Checkpoint> taken, int voters) {
        DigestVote vote = DigestVote.of(taken, voters);
        if (vote.agreed()) {
            Map<String, Checkpoint> alike = new TreeMap<>(taken);
            alike.keySet().removeIf(id -> runsOtherVersion(self, id));
            vote = DigestVote.of(alike, voters);
        }
        DigestVote earlier = told.get(index);
        boolean cleared = earlier != null
                && vote.odd().contains(self)
                && earlier.stillClears(self, taken.keySet(), member.divergedPeers());
        return cleared && earlier != null ? earlier : vote;
    }

    private boolean runsOtherVersion(String self, String id) {
        return !id.equals(self) && (!sameBuild.test(member, id) || versions.runsOtherCode(id));
    }

    private void tell(String self, Checkpoint mine, Map<String, Checkpoint> taken, DigestVote vote) {
        long index = mine.getIndex();
        List<String> others =
                taken.keySet().stream().filter(id -> runsOtherVersion(self, id)).toList();
        String cause = others.isEmpty()
                ? Divergence.LIKELY_CAUSES
                : Divergence.DIFFERENT_CODE + " (" + self + " differs from " + String.join(", ", others)
                        + "), and a command probably changed its behavior without a new version";
        if (vote.undecided()) {
            stalemate = "The state of " + taken.keySet() + " differs in " + vote.fields()
                    + ", and no majority says who is right. Start the missing member, or remove it if it is lost.";
            log.error("{} The difference was found after entry {}: {}.", stalemate, index, cause);
        } else if (vote.odd().contains(self)) {
            boolean nobodyIsRight = vote.odd().equals(taken.keySet());
            String where = "the state of member " + self + " differs from that of "
                    + (nobodyIsRight ? Divergence.NO_MAJORITY : "the majority") + " after entry " + index + " in "
                    + vote.fields() + (nobodyIsRight ? " (" + vote.sides(taken) + ")" : "") + ": " + cause;
            if (!divergence.found(where, mine)) {
                return;
            }
            log.error("Member {} stops serving: {}.", self, divergence.reason());
            compareSoon();
            if (!member.handOverLeadership(HAND_OVER_WAIT)) {
                log.debug("Member {} leads until it parks: nobody took over", self);
            }
        } else {
            log.error(
                    "The state of {} differs from that of the majority after entry {} in {}: {}."
                            + " That member stops serving. Fix the cause, then run 'raftify repair' on it.",
                    vote.odd(),
                    index,
                    vote.fields(),
                    cause);
            putIntoSnapshot(index);
        }
        told.put(index, vote);
        listener.diverged(index, vote.odd(), vote.fields());
    }

    /**
     * The odd member is to be filled from a snapshot. From the log it would apply again what did not do the same everywhere,
     * and perhaps by a command that was mended since. A log begins behind its last snapshot but one.
     */
    public void putIntoSnapshot(long index) {
        if (member.status().firstIndex() > index || divergence.reason() != null) {
            return;
        }
        var unused = member.snapshot().exceptionally(failure -> {
            log.debug("No snapshot of what comes after entry {} yet", index, failure);
            return 0L;
        });
        later(PATIENCE_WITH_OTHERS, () -> putIntoSnapshot(index));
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
    private Map<String, DigestReport> reports(NodeStatus status) {
        Map<String, DigestReport> reports = new TreeMap<>();
        for (PeerStatus peer : status.peers()) {
            DigestReport report = announcedBy(peer.nodeId());
            DigestReport comparable = report != null && runsOtherVersion(status.nodeId(), peer.nodeId())
                    ? versions.translate(peer.nodeId(), report)
                    : report;
            if (comparable != null) {
                reports.put(peer.nodeId(), comparable);
            }
        }
        return reports;
    }

    private @Nullable DigestReport announcedBy(String peer) {
        byte[] bytes = member.announced(peer, PART);
        try {
            return bytes == null ? null : DigestReport.parseFrom(bytes);
        } catch (InvalidProtocolBufferException unreadable) {
            log.warn("The digests that {} announces cannot be read: {}", peer, unreadable.getMessage());
            return null;
        }
    }

    @Override
    public void close() {
        comparing.shutdownNow();
    }
}
