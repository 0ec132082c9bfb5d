package io.raftify.member.apply;

import io.raftify.member.consensus.PeerMessage;
import io.raftify.seam.Referee;
import io.raftify.seam.StandbyReferee;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether this member's state machine stands still before something that its build of the application does not know.
 *
 * <p>The engine does not notice. To it everything counts as applied, so that its queues stay empty and its memory bounded
 * however long the member is parked; what is really applied is known here. The log keeps everything behind the newest
 * snapshot, since none is written meanwhile, and a build that knows the entry replays it from there.
 *
 * <p>A parked member cannot answer the callers of commands, so it must not lead. It stores and acknowledges entries and
 * gives its vote like any other, but does not ask for votes, with one exception: nobody else may be electable, since it may
 * have acknowledged an entry that those who could lead do not have yet. Then it stands all the same, and leads until one of
 * them has the entry and takes over; it takes no commands itself.
 */
public final class Parking {

    private static final Logger log = LoggerFactory.getLogger(Parking.class);

    /** Long enough for every member that can be elected without this one's candidacy: three rounds of elections and more. */
    private static final int LEADERLESS_ELECTION_TIMEOUTS = 5;

    private static final long REMIND_EVERY_NANOS = TimeUnit.MINUTES.toNanos(1);

    /**
     * Where it stands.
     *
     * @param appliedIndex everything up to here is applied
     * @param reason what is not known, and what to deploy
     */
    public record Parked(long appliedIndex, String reason) {}

    private final String self;
    private final long patienceNanos;
    private final Consumer<String> onParked;
    private final StandbyReferee standby;
    private volatile @Nullable Parked parked;
    private volatile @Nullable String reported;
    private volatile boolean maySeekVotes;

    /** When no leader was known any more. Used by the clock's thread alone, as is the next one. */
    private long leaderlessSince = System.nanoTime();

    private long reminded = System.nanoTime();

    Parking(String self, Duration electionTimeout) {
        this(self, electionTimeout, Referee.NONE, reason -> {});
    }

    Parking(String self, Duration electionTimeout, StandbyReferee standby, Consumer<String> onParked) {
        this.standby = standby;
        this.onParked = onParked;
        this.self = self;
        this.patienceNanos =
                electionTimeout.multipliedBy(LEADERLESS_ELECTION_TIMEOUTS).toNanos();
    }

    /** Called by the thread that applies, before anything after {@code appliedIndex} counts as applied to the engine. */
    void park(long appliedIndex, String reason) {
        parked = new Parked(appliedIndex, reason);
        report(reason);
        standby.awaited();
    }

    private synchronized void report(String reason) {
        if (!standsBy() && parked != null && !reason.equals(reported)) {
            reported = reason;
            log.warn(
                    "Member {} is parked: {}. It applies nothing until then and does not lead, but keeps the log and its"
                            + " vote",
                    self,
                    reason);
            onParked.accept(reason);
        }
    }

    /** The state was replaced by a snapshot, or the skipped entries were applied. */
    void lift() {
        reported = null;
        parked = null;
        maySeekVotes = false;
    }

    /** Null while everything can be applied. */
    public @Nullable Parked parked() {
        return parked;
    }

    /** Whether the state machine serves all the same; see {@link StandbyReferee}. */
    public boolean standsBy() {
        return standby.mode() != StandbyReferee.Mode.OFF;
    }

    /** Like {@link #refusal}, but null while copies of a peer's state keep this member current. */
    public @Nullable String lastingRefusal() {
        return parked == null || standby.mode() == StandbyReferee.Mode.COPYING ? null : refusal();
    }

    /** A read waits for a later entry. */
    public void awaited() {
        if (parked != null) {
            standby.awaited();
        }
    }

    /** Why this member cannot serve, as a clause; null if it can. */
    public @Nullable String refusal() {
        Parked now = parked;
        return now == null ? null : "this member is parked after index " + now.appliedIndex + ": " + now.reason;
    }

    /** To be called some times a second; says now and then what the member waits for. */
    public void look(boolean leaderKnown) {
        long now = System.nanoTime();
        if (leaderKnown) {
            leaderlessSince = now;
        }
        Parked still = parked;
        if (still == null) {
            reminded = now;
            return;
        }
        maySeekVotes = now - leaderlessSince > patienceNanos;
        report(still.reason);
        if (!standsBy() && now - reminded > REMIND_EVERY_NANOS) {
            reminded = now;
            log.warn("Member {} is still parked: {}", self, still.reason);
        }
    }

    /** Why a peer's request may not be dealt with; null if it may. */
    public @Nullable String refusalOfIncoming(PeerMessage request) {
        return request.kind() == PeerMessage.Kind.TAKE_OVER ? lastingRefusal() : null;
    }

    /** Why a request may not be sent to a peer; null if it may. */
    public @Nullable String refusalOfOutgoing(PeerMessage request) {
        boolean seeksVotes = request.kind() == PeerMessage.Kind.VOTE || request.kind() == PeerMessage.Kind.PRE_VOTE;
        return seeksVotes && !maySeekVotes ? lastingRefusal() : null;
    }
}
