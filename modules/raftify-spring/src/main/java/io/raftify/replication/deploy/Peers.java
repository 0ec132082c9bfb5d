package io.raftify.replication.deploy;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftify.node.Referee;
import io.raftify.replication.agreement.Event;
import io.raftify.replication.agreement.Report;
import io.raftify.replication.wire.StandingReport;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** The last reports of the other members. A member that is down counts with its last one. Thread-safe. */
final class Peers {

    /** Members exchange reports once a second. */
    private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** @param report has the build 0 if the peer runs an earlier release */
    private record Heard(StandingReport report, long at) {}

    private final Referee.Member member;
    private final boolean mayStandBy;
    private final Predicate<String> runsPreview5OrLater;
    private final long startedAt = System.nanoTime();
    private final Map<String, Heard> heard = new ConcurrentHashMap<>();

    /** What the rules were last told of each peer. Used between entries. */
    private final Map<String, Object> told = new HashMap<>();

    Peers(Referee.Member member, boolean mayStandBy, Predicate<String> runsPreview5OrLater) {
        this.member = member;
        this.mayStandBy = mayStandBy;
        this.runsPreview5OrLater = runsPreview5OrLater;
    }

    boolean mayStandBy() {
        return mayStandBy;
    }

    void heard(String peer, byte[] bytes) {
        StandingReport report;
        try {
            report = StandingReport.parseFrom(bytes);
        } catch (InvalidProtocolBufferException unreadable) {
            report = StandingReport.getDefaultInstance();
        }
        heard.put(peer, new Heard(report, System.nanoTime()));
    }

    /** What the rules do not know yet. Called between entries. */
    List<Event> news() {
        List<Event> news = new ArrayList<>();
        Collection<String> members = member.peers();
        for (String peer : List.copyOf(told.keySet())) {
            if (!members.contains(peer)) {
                told.remove(peer);
                news.add(new Event.Silent(peer));
            }
        }
        for (String peer : members) {
            Heard last = heard.get(peer);
            boolean silent = isSilent(peer);
            Object now = silent ? new Event.Silent(peer) : last == null ? null : last.report;
            if (now != null && !now.equals(told.put(peer, now))) {
                Report report = now instanceof StandingReport sent ? Messages.read(peer, sent) : null;
                news.add(report == null ? new Event.Silent(peer) : new Event.Heard(report));
            }
        }
        return news;
    }

    /** The rules forget at an election which peers were silent. Called between entries. */
    void repeatSilence() {
        told.values().removeIf(Event.Silent.class::isInstance);
    }

    /** A peer gets some time after this member's start, so that its first report can arrive. */
    boolean isSilent(String peer) {
        long now = System.nanoTime();
        Heard last = heard.get(peer);
        if (last == null) {
            return now - startedAt > SILENCE_NANOS;
        }
        return !member.takesPart(peer) || now - last.at > SILENCE_NANOS;
    }

    /** By member, for those that have been heard. */
    SortedMap<String, StandingReport> reports() {
        SortedMap<String, StandingReport> reports = new TreeMap<>();
        for (String peer : member.peers()) {
            Heard last = heard.get(peer);
            if (last != null) {
                reports.put(peer, last.report);
            }
        }
        return reports;
    }

    /** Has the build 0 unless the peer has sent a report. */
    StandingReport of(String peer) {
        Heard last = heard.get(peer);
        return last == null ? StandingReport.getDefaultInstance() : last.report;
    }

    boolean knowsPeerWithoutAgreement() {
        return reports().values().stream().anyMatch(report -> report.getBuild() == 0);
    }

    boolean knowsPreview5() {
        return reports().entrySet().stream().anyMatch(peer -> runsPreview5(peer.getKey(), peer.getValue()));
    }

    private boolean runsPreview5(String peer, StandingReport report) {
        return report.getBuild() == 0 && runsPreview5OrLater.test(peer);
    }

    /** What the reports say about the cluster as a whole. */
    Company company(long build) {
        boolean lacksAgreement = false;
        boolean preview5 = false;
        boolean preview6 = false;
        boolean otherBuild = false;
        boolean allMayStandBy = mayStandBy;
        for (Map.Entry<String, StandingReport> peer : reports().entrySet()) {
            StandingReport report = peer.getValue();
            // After a restart, only the running peers can tell this member of an older member that is down.
            boolean running = !isSilent(peer.getKey());
            lacksAgreement |= report.getBuild() == 0 || (running && report.getKnowsEarlierRelease());
            preview5 |= runsPreview5(peer.getKey(), report) || (running && report.getKnowsPreview5());
            preview6 |= report.getBuild() != 0 && !report.hasPreparation();
            otherBuild |= report.getBuild() != 0 && report.getBuild() != build;
            allMayStandBy &= report.getMayStandBy();
        }
        boolean alone = member.peers().isEmpty();
        boolean standbys = allMayStandBy && !alone && !lacksAgreement;
        return new Company(alone, lacksAgreement, preview5, preview6, otherBuild, standbys);
    }

    /**
     * The other members, as far as they have been heard.
     *
     * @param alone whether there are none
     * @param lacksAgreement whether one of them runs a release without the agreement protocol. The members then vote on their
     *     digests instead
     * @param preview5 whether one of them runs preview 5, which is such a release
     * @param preview6 whether one of them runs preview 6
     * @param otherBuild whether one of them runs another build
     * @param standbys whether there are some, and all members stand by where they differ from another build
     */
    record Company(
            boolean alone,
            boolean lacksAgreement,
            boolean preview5,
            boolean preview6,
            boolean otherBuild,
            boolean standbys) {}
}
