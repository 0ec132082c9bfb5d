package io.raftify.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.console.Diagnosis.Severity;
import io.raftify.console.Maintenance.Plan;
import io.raftify.node.NodeStatus;
import io.raftify.node.PeerStatus;
import io.raftify.node.Role;
import io.raftify.node.StorageStatus;
import io.raftify.seam.Impairment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

@NullMarked
class DiagnosisTests {

    private static final Plan NO_PLAN = new Plan(Set.of(), Set.of(), false);
    private static final PeerStatus HEALTHY = peer("n2", Role.FOLLOWER, 0, 100);
    private static final PeerStatus FROZEN = peer("n3", Role.FOLLOWER, 30, 100);

    @Test
    void peerThatIsOnlyOneReportBehindIsHealthy() throws IOException {
        assertThat(titles(Role.LEADER, "n1", HEALTHY, peer("n3", Role.FOLLOWER, 1, 90)))
                .isEmpty();
        assertThat(titles(Role.LEADER, "n1", HEALTHY, peer("n3", Role.FOLLOWER, 1, 10)))
                .containsExactly("n3 is lagging");
    }

    @Test
    void connectedPeerDoesNotCountIfItIsSilentOrFailed() throws IOException {
        assertThat(titles(Role.LEADER, "n1", HEALTHY, FROZEN))
                .containsExactly("The quorum is at risk", "n3 is unreachable");
        assertThat(titles(Role.FOLLOWER, null, peer("n2", Role.FAILED, 0, 100), FROZEN))
                .containsExactly("No quorum", "n2 has stopped after a failure", "n3 is unreachable");
    }

    @Test
    void stalledPeerIsNamedOnceWithWhatItWaitsFor() throws IOException {
        String cause = "Member n3 is stalled: it waits for its disk to store the log. Check its volume.";
        Diagnosis diagnosis = new Diagnosis(status(Role.LEADER, "n1", null, HEALTHY, FROZEN), List.of(), NO_PLAN);

        diagnosis.checkStalls(Map.of("n3", cause));
        diagnosis.checkWarnings(Map.of("peerStalled", cause), Set.of("peerStalled"));
        diagnosis.checkCluster(Map.of(), Set.of());

        assertThat(diagnosis.findings())
                .map(Diagnosis.Finding::title)
                .containsExactly("n3 is stalled", "The quorum is at risk");
        Diagnosis.Finding finding = diagnosis.findings().get(0);
        assertThat(finding.detail()).contains("waits for its disk");
        assertThat(Files.readAllLines(Path.of("../docs/troubleshooting.md"))).contains("## " + finding.runbook());
    }

    @Test
    void pendingUpgradeIsOneNoteWithTheTextOfItsWarning() {
        String warning = "The cluster is at format level 4, so it lacks a feature.";
        Diagnosis diagnosis = new Diagnosis(status(Role.LEADER, "n1", null, HEALTHY), List.of(), NO_PLAN);

        diagnosis.checkWarnings(Map.of("upgradePending", warning), Set.of());

        assertThat(diagnosis.findings()).singleElement().satisfies(finding -> {
            assertThat(finding.severity()).isEqualTo(Diagnosis.Severity.NOTE);
            assertThat(finding.title()).isEqualTo("A format upgrade is pending");
            assertThat(finding.detail()).contains("it lacks a feature");
        });
    }

    @Test
    void peerWithAFullDiskReplacesNoOther() throws IOException {
        Map<String, Impairment> full = Map.of("n2", Impairment.LOW_DISK_SPACE);

        assertThat(titles(full, Role.LEADER, "n1", HEALTHY, peer("n3", Role.FOLLOWER, 0, 100)))
                .containsExactly("The quorum is at risk", "n2 is low on disk space");
        assertThat(titles(full, Role.LEADER, "n1", peer("n2", Role.FOLLOWER, 0, 10), FROZEN))
                .containsExactly("Too few voters have disk space", "n3 is unreachable", "n2 is low on disk space");
        assertThat(titles(full, Role.FOLLOWER, null, HEALTHY, FROZEN)).startsWith("No leader");
    }

    @Test
    void rejoiningMemberDoesNotCount() throws IOException {
        assertThat(titles(Map.of("n2", Impairment.REJOINING), Role.FOLLOWER, null, HEALTHY, FROZEN))
                .containsExactly("No quorum", "n3 is unreachable", "n2 has lost its disk and does not vote yet");
    }

    @Test
    void missingQuorumNamesTheReachableMemberThatDoesNotVote() {
        Diagnosis diagnosis = new Diagnosis(status(Role.FOLLOWER, null, null, HEALTHY, FROZEN), List.of(), NO_PLAN);

        diagnosis.checkCluster(Map.of("n2", Impairment.REJOINING), Set.of());

        assertThat(diagnosis.findings().get(0).detail())
                .startsWith("n1 reaches 1 of 3 voters (not counting n2, which cannot vote yet), and 2 are needed.");
    }

    @Test
    void learnersDoNotCount() throws IOException {
        assertThat(titles(Role.FOLLOWER, null, HEALTHY, FROZEN)).startsWith("No leader");
        assertThat(titles(Role.LEARNER, null, HEALTHY, FROZEN)).startsWith("No quorum");
        assertThat(titles(Role.FOLLOWER, null, peer("n2", Role.LEARNER, 0, 100), FROZEN))
                .startsWith("No quorum");
    }

    @Test
    void failedMemberDoesNotJudgeTheOthers() throws IOException {
        assertThat(titles(Role.FAILED, null, HEALTHY, FROZEN)).containsExactly("n1 has stopped after a failure");
    }

    @Test
    void singleMemberHasNoRedundancy() throws IOException {
        assertThat(titles(Role.LEADER, "n1")).containsExactly("No redundancy");
    }

    @Test
    void failureIsShownWithoutTheMessageOfTheApplicationsException() {
        Diagnosis diagnosis = new Diagnosis(
                status(
                        Role.FAILED,
                        null,
                        "Entry 7 (term 1) could not be applied: java.lang.NumberFormatException: For input\n\"secret\""),
                List.of(),
                NO_PLAN);

        diagnosis.checkMember("Entry 7 threw a NumberFormatException", Map.of(), null);

        assertThat(diagnosis.findings().toString())
                .contains("Entry 7", "NumberFormatException")
                .doesNotContain("secret");
    }

    @Test
    void divergenceIsRecognizedInAnyWording() {
        PeerStatus reworded = peer("n2", Role.FOLLOWER, 0, 100, "its digest is wrong");
        PeerStatus parked = peer("n3", Role.FOLLOWER, 0, 100, "the state of member n3 needs another version");
        Map<String, String> warnings = Map.of("diverged", "the digest here is wrong");
        Diagnosis diagnosis = new Diagnosis(status(Role.LEADER, "n1", null, reworded, parked), List.of(), NO_PLAN);

        diagnosis.checkMember(null, warnings, "the digest here is wrong");
        diagnosis.checkWarnings(warnings, warnings.keySet());
        diagnosis.checkCluster(Map.of(), Set.of("n2"));

        assertThat(diagnosis.findings())
                .filteredOn(finding -> finding.member() != null)
                .map(Diagnosis.Finding::title)
                .containsExactly(
                        "n1 has diverged and does not serve",
                        "n2 has diverged and does not serve",
                        "n3 is parked and applies no commands");
    }

    @Test
    void warningsOfTheMemberAreFindings() {
        Diagnosis diagnosis = new Diagnosis(status(Role.LEADER, "n1", null), List.of(), NO_PLAN);

        diagnosis.checkWarnings(
                Map.of("snapshotDamage", "Damaged", "otherCluster", "Split", "determinism", "Advice"),
                Set.of("snapshotDamage", "otherCluster"));

        assertThat(diagnosis.findings())
                .map(finding -> finding.severity() + " " + finding.detail())
                .containsExactly("CRITICAL Split.", "WARNING Damaged.", "NOTE Advice.");
    }

    @Test
    void clusterThatWaitsForABuildIsCriticalAndIsToldTheLosslessRemedy() {
        PeerStatus parked = peer("n3", Role.FOLLOWER, 0, 100, "the members run different code");
        Diagnosis diagnosis = new Diagnosis(status(Role.LEADER, "n1", null, HEALTHY, parked), List.of(), NO_PLAN);

        diagnosis.checkWarnings(
                Map.of("leaderUnverified", "No running voter has the deciding build"), Set.of("leaderUnverified"));
        diagnosis.checkCluster(Map.of(), Set.of());

        Diagnosis.Finding first = diagnosis.findings().get(0);
        assertThat(first.severity()).isEqualTo(Severity.CRITICAL);
        assertThat(first.runbook()).isEqualTo("The leader is unverified");
        assertThat(diagnosis.findings())
                .filteredOn(finding -> "n3".equals(finding.member()))
                .singleElement()
                .extracting(Diagnosis.Finding::action)
                .asString()
                .contains("the deciding build", "loses nothing");
    }

    @Test
    void deploymentIsPlannedUntilItIsOverdueOrBlocked() {
        Plan deploying = new Plan(Set.of(), Set.of(), true);

        assertThat(deploymentSeverity(deploying, Set.of())).isEqualTo(Severity.PLANNED);
        assertThat(deploymentSeverity(deploying, Set.of("deploymentUnfinished")))
                .isEqualTo(Severity.WARNING);
        assertThat(deploymentSeverity(NO_PLAN, Set.of())).isEqualTo(Severity.WARNING);
    }

    private static Severity deploymentSeverity(Plan plan, Set<String> urgent) {
        Diagnosis diagnosis = new Diagnosis(status(Role.LEADER, "n1", null), List.of(), plan);
        diagnosis.checkWarnings(Map.of("deploymentUnfinished", "Waiting"), urgent);
        return diagnosis.findings().get(0).severity();
    }

    @Test
    void restartHidesNoOtherFault() {
        Plan plan = new Plan(Set.of("n3"), Set.of("n3"), false);
        PeerStatus alsoSilent = peer("n2", Role.FOLLOWER, 30, 100);

        assertThat(severities(plan, Map.of(), "n1", HEALTHY, FROZEN)).containsOnly(Severity.PLANNED);
        assertThat(severities(plan, Map.of(), null, alsoSilent, FROZEN)).contains(Severity.CRITICAL, Severity.WARNING);
        assertThat(severities(plan, Map.of("n2", Impairment.LOW_DISK_SPACE), "n1", HEALTHY, FROZEN))
                .contains(Severity.CRITICAL, Severity.WARNING);
    }

    private static List<Severity> severities(
            Plan plan, Map<String, Impairment> impaired, @Nullable String leader, PeerStatus... peers) {
        Diagnosis diagnosis = new Diagnosis(status(Role.FOLLOWER, leader, null, peers), List.of(), plan);
        diagnosis.checkCluster(impaired, Set.of());
        return diagnosis.findings().stream().map(Diagnosis.Finding::severity).toList();
    }

    private static PeerStatus peer(String id, Role role, int silentSeconds, long applied) {
        return peer(id, role, silentSeconds, applied, null);
    }

    private static PeerStatus peer(String id, Role role, int silentSeconds, long applied, @Nullable String parked) {
        return new PeerStatus(
                id,
                role != Role.LEARNER,
                id + ":7400",
                true,
                role,
                1L,
                applied,
                applied,
                applied,
                100 - applied,
                parked,
                Duration.ofSeconds(silentSeconds),
                null);
    }

    private static NodeStatus status(
            Role role, @Nullable String leader, @Nullable String failure, PeerStatus... peers) {
        return new NodeStatus(
                "n1",
                "test",
                role,
                1,
                leader,
                1,
                100,
                100,
                100,
                0,
                0,
                null,
                0,
                true,
                List.of(peers),
                new StorageStatus("memory", "none", null, 1, 0, null),
                failure,
                null);
    }

    private static List<String> titles(Role role, @Nullable String leader, PeerStatus... peers) throws IOException {
        return titles(Map.of(), role, leader, peers);
    }

    private static List<String> titles(
            Map<String, Impairment> impaired, Role role, @Nullable String leader, PeerStatus... peers)
            throws IOException {
        NodeStatus status = status(role, leader, null, peers);
        LatencyHistogram.Summary idle = new LatencyHistogram().drain(1);
        Diagnosis diagnosis = new Diagnosis(
                status,
                Collections.nCopies(5, new ActivityHistory.Sample(0, 50, true, 0, idle, idle, idle, idle, idle)),
                NO_PLAN);
        diagnosis.checkMember(null, Map.of(), null);
        diagnosis.checkCluster(impaired, Set.of());
        diagnosis.checkCalls(null);
        assertThat(diagnosis.findings())
                .map(finding -> "## " + finding.runbook())
                .isSubsetOf(Files.readAllLines(Path.of("../docs/troubleshooting.md")));
        return diagnosis.findings().stream().map(Diagnosis.Finding::title).toList();
    }
}
