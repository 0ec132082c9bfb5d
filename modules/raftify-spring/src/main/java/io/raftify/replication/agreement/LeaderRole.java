package io.raftify.replication.agreement;

import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/** Whether this member leads, and what it remembers about leading from one {@link LeaderTerm} to the next. */
final class LeaderRole {

    /** A voter that could not lead is not asked again for this part of an election timeout. */
    private static final int HAND_OVERS_PER_TIMEOUT = 4;

    private final LogPosition log;
    private final Peers peers;
    private final Ticks ticks;
    private final FailedPeers failedSuccessors = new FailedPeers();

    /** Null unless this member leads. */
    private @Nullable LeaderTerm term;

    /** The last term in which this member has led. */
    private long lastLedTerm = -1;

    private SwitchAttempts switches;
    private boolean comparisonDue;
    private boolean leaving;

    LeaderRole(LogPosition log, Peers peers, Ticks ticks) {
        this.log = log;
        this.peers = peers;
        this.ticks = ticks;
        this.switches = new SwitchAttempts(ticks.electionTimeout());
    }

    void begin(LeaderTerm elected) {
        term = elected;
        lastLedTerm = elected.number();
        switches.cancel();
    }

    void end() {
        term = null;
    }

    /** Null unless this member leads. */
    @Nullable LeaderTerm term() {
        return term;
    }

    boolean leads() {
        return term != null;
    }

    /** Whether this member leads in the term of the last entry. */
    boolean leadsTermOfLog() {
        return term != null && term.number() == log.term();
    }

    /** Whether this member leads, and has applied the entries of its predecessors. */
    boolean hasCaughtUp() {
        return term != null && log.hasCaughtUpWith(term.number());
    }

    /** Whether the log has an entry of a later term than the last one in which this member has led. */
    boolean knowsSuccessor() {
        return log.term() > lastLedTerm;
    }

    boolean mayTakeCommands() {
        return term != null && term.mayTakeCommands();
    }

    /** What the cluster waits for, as far as this member knows. */
    Wait waitsFor() {
        if (term != null) {
            return term.waitsFor();
        }
        Report leader = peers.leader();
        Wait reported = leader != null && leader.term() >= log.term() ? leader.waitsFor() : null;
        return reported != null ? reported : Wait.LEADER;
    }

    /** Whether this member has read all that its leader had read at its last report. */
    boolean isCurrent() {
        if (leads()) {
            return hasCaughtUp();
        }
        Report leader = peers.leader();
        return leader != null && leader.term() == log.term() && leader.index() <= log.index();
    }

    boolean isLeaving() {
        return leaving;
    }

    void setLeaving(boolean leaves) {
        leaving = leaves;
    }

    // Routine comparisons

    void requestComparison() {
        comparisonDue = leads();
    }

    boolean isComparisonDue() {
        return comparisonDue;
    }

    void comparisonBegins() {
        comparisonDue = false;
    }

    // Switches

    SwitchAttempts switches() {
        return switches;
    }

    /** The attempts so far say nothing about the next switch. */
    void switched() {
        switches = new SwitchAttempts(ticks.electionTimeout());
    }

    // Successors

    /** This can be reported after the term in which the hand-over began. */
    void handOverFailed(String voter) {
        failedSuccessors.add(voter, ticks.now());
        if (term != null) {
            term.endHandOver();
        }
    }

    boolean hasJustFailed(Report successor) {
        long recently = ticks.now() - ticks.electionTimeout() / HAND_OVERS_PER_TIMEOUT;
        return failedSuccessors.hasFailedSince(successor.member(), recently);
    }

    /** The order in which a leader offers the leadership to the voters. */
    Comparator<Report> orderOfSuccessors() {
        return failedSuccessors.order();
    }

    void passTime() {
        failedSuccessors.forgetOld(ticks.now());
    }
}
