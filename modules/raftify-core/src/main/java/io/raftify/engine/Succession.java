package io.raftify.engine;

import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import io.raftify.engine.LeaderPromise.Contact;
import io.raftify.storage.LogPosition;
import java.time.Duration;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets the voters stand for election in the order of their node ids, as soon as their {@link LeaderPromise} to a lost leader has ended.
 * Each has a few turns; if the term is still the same after those, the engine's randomized timer takes over. Only the duration of a
 * failover depends on this class: every vote still passes the promise and the engine. Thread-safe.
 */
final class Succession {

    private static final int TURNS = 4;

    /** A busy voter leaves these first turns to the others. It takes the rest, because it may have the only log that can win. */
    private static final int TURNS_OF_OTHERS = 2;

    private static final int STEPS_PER_ELECTION_TIMEOUT = 16;

    /** This member's engine. The methods may block, so they are never called under the monitor. */
    interface Candidate {

        Set<String> voters();

        LogPosition endOfLog();

        /** Whether commands would have to wait if this member led. */
        boolean isBusy();

        /** Starts a pre-vote, unless the term has changed. */
        void stand(long term);
    }

    /** The time after the last contact with a leader. */
    private static final class Vacancy {

        private final Contact after;
        private boolean scheduled;
        private long nextTurn;
        private int turnsLeft = TURNS;
        private boolean over;
        private boolean asked;
        private boolean yielded;

        Vacancy(Contact after) {
            this.after = after;
        }
    }

    private final String self;
    private final long timeout;
    private final LeaderPromise promise;
    private final LongSupplier storedTerm;
    private final Candidate candidate;

    private @Nullable Vacancy latest;

    Succession(
            String self,
            Duration electionTimeout,
            LeaderPromise promise,
            LongSupplier storedTerm,
            Candidate candidate) {
        this.self = self;
        this.timeout = electionTimeout.toNanos();
        this.promise = promise;
        this.storedTerm = storedTerm;
        this.candidate = candidate;
    }

    /**
     * Stands for election if it is this member's turn.
     *
     * @return the nanoseconds until the next check, unless the leader goes down before
     */
    long check(long now) {
        long promised = promise.remainingNanos();
        Vacancy vacancy = vacancy();
        if (vacancy == null) {
            return promised > 0 ? promised : timeout;
        }
        Set<String> voters = candidate.voters();
        long step = timeout / STEPS_PER_ELECTION_TIMEOUT;
        long round = step * Math.max(1, voters.size() - 1);
        boolean early;
        synchronized (this) {
            if (!vacancy.scheduled) {
                long ahead = voters.stream()
                        .filter(voter -> voter.compareTo(self) < 0 && !voter.equals(vacancy.after.leader()))
                        .count();
                // Even the first one waits a little, for the others to notice the loss too.
                vacancy.nextTurn = now + step / 4 + ahead * step;
                vacancy.scheduled = true;
            }
            if (vacancy.nextTurn - now > 0) {
                return vacancy.nextTurn - now;
            }
            vacancy.nextTurn = now + round;
            early = TURNS - vacancy.turnsLeft < TURNS_OF_OTHERS;
            vacancy.over = vacancy.turnsLeft-- == 0 || !voters.contains(self);
            if (vacancy.over || vacancy.yielded) {
                return round;
            }
        }
        if (!early || !candidate.isBusy()) {
            candidate.stand(vacancy.after.term());
        }
        return round;
    }

    /** Whether this member may send a pre-vote request now. It may not while it supports another candidate. */
    synchronized boolean asks() {
        Vacancy vacancy = vacancy();
        if (vacancy == null) {
            return true;
        }
        vacancy.asked |= !vacancy.yielded;
        return !vacancy.yielded;
    }

    /**
     * Whether the engine may grant a peer's pre-vote request. Of two voters that stand at once, the one with the more up-to-date log
     * goes on, or else the first in the order, so that they do not split the vote.
     */
    boolean admits(String peer, RequestVoteRequest preVote) {
        Vacancy vacancy = vacancy();
        if (vacancy == null || preVote.getLastLogTerm() != vacancy.after.term()) {
            return true;
        }
        int lead = new LogPosition(preVote.getLastLogTerm(), preVote.getLastLogIndex()).compareTo(candidate.endOfLog());
        synchronized (this) {
            if (lead == 0 && vacancy.asked && !vacancy.yielded && self.compareTo(peer) < 0) {
                return false;
            }
            vacancy.yielded |= lead >= 0;
            return true;
        }
    }

    /** Null while the promise holds, in a later term than the lost leader's, and after the last turn. */
    private synchronized @Nullable Vacancy vacancy() {
        Contact contact = promise.lastContact();
        if (contact == null || contact.term() != storedTerm.getAsLong() || promise.remainingNanos() > 0) {
            return null;
        }
        if (latest == null || !latest.after.equals(contact)) {
            latest = new Vacancy(contact);
        }
        return latest.over ? null : latest;
    }
}
