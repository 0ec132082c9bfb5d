package io.raftify.replication.agreement;

import static io.raftify.replication.agreement.Agreement.NONE;
import static io.raftify.replication.agreement.Reports.count;
import static io.raftify.replication.agreement.Reports.find;
import static io.raftify.replication.agreement.Standing.CONFIRMED;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What this member knows about the others, and what follows from the builds that they run. */
final class Peers {

    private final String self;
    private final LogPosition log;
    private final Supplier<Report> ownReport;

    private List<String> voters = List.of();
    private List<String> learners = List.of();

    /** In the order in which the peers were first heard after a silence. */
    private final Map<String, Report> reports = new LinkedHashMap<>();

    private final Set<String> silent = new HashSet<>();
    private List<String> stalled = List.of();
    private @Nullable Report leader;

    Peers(String self, LogPosition log, Supplier<Report> ownReport) {
        this.self = self;
        this.log = log;
        this.ownReport = ownReport;
    }

    void setVoters(List<String> members) {
        voters = List.copyOf(members);
    }

    void setLearners(List<String> members) {
        learners = List.copyOf(members);
    }

    void setStalled(List<String> members) {
        stalled = List.copyOf(members);
    }

    void hear(Report report) {
        reports.put(report.member(), report);
        silent.remove(report.member());
        if (report.waitsFor() != null && (leader == null || report.term() >= leader.term())) {
            leader = report;
        } else if (leader != null && leader.member().equals(report.member())) {
            leader = null;
        }
    }

    void forget(String peer) {
        reports.remove(peer);
        silent.add(peer);
        if (leader != null && leader.member().equals(peer)) {
            leader = null;
        }
    }

    /** This member has won an election. Its shell says again which peers are silent. */
    void forgetSilence() {
        silent.clear();
    }

    String self() {
        return self;
    }

    Report ownReport() {
        return ownReport.get();
    }

    List<String> voters() {
        return voters;
    }

    /** The last report of the peer that leads; null if none is known. */
    @Nullable Report leader() {
        return leader;
    }

    boolean isStalled(String peer) {
        return stalled.contains(peer);
    }

    boolean isSilentOrStalled(String peer) {
        return silent.contains(peer) || stalled.contains(peer);
    }

    int quorum() {
        return voters.size() / 2 + 1;
    }

    /**
     * The reports of the voters that have reached the current term, including this member's own. An older report may come from before a
     * restart with another build, and it says nothing about the commands that the last leader left behind.
     */
    List<Report> currentVoters() {
        List<Report> current = new ArrayList<>();
        for (String voter : voters) {
            Report report = reportOf(voter);
            if (report != null && report.term() >= log.term()) {
                current.add(report);
            }
        }
        return current;
    }

    private @Nullable Report reportOf(String member) {
        return member.equals(self) ? ownReport() : reports.get(member);
    }

    /** Whether every voter has either reported in this term or is unreachable. */
    boolean knowsAllVoters(List<Report> current) {
        return current.size() + voters.stream().filter(silent::contains).count() == voters.size();
    }

    /** Whether every member, learners included, has a report that meets the condition. */
    boolean allMembersReport(Predicate<Report> condition) {
        return Stream.concat(voters.stream(), learners.stream()).allMatch(member -> {
            Report report = reportOf(member);
            return report != null && condition.test(report);
        });
    }

    long buildOfQuorum(List<Report> current) {
        Report member = find(current, one -> count(current, other -> other.build() == one.build()) >= quorum());
        return member == null ? NONE : member.build();
    }

    boolean quorumRuns(long build) {
        return buildOfQuorum(currentVoters()) == build;
    }

    /** Whether that voter would take commands as the leader. */
    boolean decides(Report voter) {
        return voter.standing() == CONFIRMED && voter.complete() && log.mayTakeCommandsWith(voter.build());
    }

    /** Whether the builds that the voters run allow that one to decide. No timeout makes this true. */
    boolean mayDecide(long candidate, List<Report> current) {
        if (log.mayTakeCommandsWith(candidate)) {
            return true;
        }
        long ofQuorum = buildOfQuorum(current);
        if (ofQuorum != NONE) {
            return candidate == ofQuorum;
        }
        return current.size() >= quorum()
                && knowsAllVoters(current)
                && find(current, voter -> voter.build() == log.deciding()) == null
                && !log.isReplaced(candidate);
    }

    boolean hearsOtherBuildThan(long build) {
        for (Report peer : reports.values()) {
            if (peer.build() != build && voters.contains(peer.member())) {
                return true;
            }
        }
        return false;
    }

    /** Whether the loss of this member, which runs that build, could leave a quorum in which nobody runs it. */
    boolean isAloneWith(long build) {
        int same = 0;
        for (String voter : voters) {
            Report report = reports.get(voter);
            if (voter.equals(self) || (report != null && report.build() == build && !report.leaving())) {
                same++;
            }
        }
        return same < quorum();
    }

    boolean anyWantsSeal() {
        for (Report peer : reports.values()) {
            // A peer that has loaded the snapshot of an earlier release does not know the last seal.
            if (peer.wantsSeal() && (peer.sealedMark() == log.sealedMark() || peer.index() >= log.index())) {
                return true;
            }
        }
        return false;
    }

    /** The votes on the open mark, as a member with that build counts them. */
    Ballot ballot(long build) {
        return new Ballot(log.openMark(), build, voters, reports);
    }

    /** Sorts the peers first that this member has heard for the longest time. */
    Comparator<Report> bySeniority() {
        List<String> bySeniority = List.copyOf(reports.keySet());
        return Comparator.comparingInt(voter -> bySeniority.indexOf(voter.member()));
    }

    /** The peers from which that build could copy the state. */
    List<Report> sourcesFor(long build) {
        return reports.values().stream()
                .filter(peer -> peer.standing() == CONFIRMED && isUsableBy(build, peer))
                .toList();
    }

    List<Report> votingSourcesFor(long build) {
        return sourcesFor(build).stream()
                .filter(peer -> voters.contains(peer.member()))
                .toList();
    }

    /** Whether a voter takes commands, or could. Any other voter may still lose its confirmation, and a learner cannot seal for a copy. */
    boolean hasLastingSourceFor(long build) {
        Predicate<Report> lasts = voter -> voter.build() == log.deciding() || voter.waitsFor() == Wait.NOTHING;
        return find(votingSourcesFor(build), lasts) != null;
    }

    static boolean isUsableBy(long build, Report peer) {
        return peer.complete() || peer.build() == build;
    }
}
