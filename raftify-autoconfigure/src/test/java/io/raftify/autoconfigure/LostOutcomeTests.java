package io.raftify.autoconfigure;

import static io.raftify.autoconfigure.BookingCluster.DEADLINE;
import static io.raftify.autoconfigure.BookingCluster.HARMLESS;
import static io.raftify.autoconfigure.BookingCluster.NEW_FEE;
import static io.raftify.autoconfigure.BookingCluster.NEW_REVISION;
import static io.raftify.autoconfigure.BookingCluster.PATIENTLY;
import static io.raftify.autoconfigure.BookingCluster.answer;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.autoconfigure.Booking.Snapshots;
import io.raftify.autoconfigure.Kiosks.Declined;
import io.raftify.node.ClusterChange;
import io.raftify.node.OutcomeUnknownException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An edit changes a field of an exception, and no member has the first exception any more. The cluster serves, and no retry changes. */
@NullMarked
@Tag("slow")
class LostOutcomeTests {

    private static final List<String> ALL = List.of("n1", "n2", "n3");
    private static final String LOST = "no longer available";

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void memberThatHadNotRunTheCallGivesNoOtherFieldsAfterACrashOfAll(boolean sealed) throws Exception {
        try (BookingCluster cluster = cluster()) {
            String absent = declineWithoutOneMemberAndCrash(cluster, sealed);

            cluster.startAll(ALL, NEW_REVISION, NEW_FEE);

            assertThat(decline(cluster, absent, "second")).isEqualTo("38");
            assertThat(declineAsLeader(cluster, absent, "first")).isEqualTo(LOST);
            cluster.node(absent).snapshot().get();
            cluster.redeploy(absent, NEW_REVISION, NEW_FEE);
            for (String id : ALL) {
                assertThat(declineAsLeader(cluster, id, "first")).as(id).isEqualTo(LOST);
                assertThat(decline(cluster, id, "second")).as(id).isEqualTo("38");
            }
        }
    }

    /** A restored cluster continues the indexes of its backup, so the lost calls are still the same ones. */
    @Test
    void restoredBackupKeepsTheErrorForLostOutcomesOnly(@TempDir Path restored) throws Exception {
        try (BookingCluster cluster = cluster();
                OutputStream backup = Files.newOutputStream(restored.resolve("backup.zip"))) {
            String absent = declineWithoutOneMemberAndCrash(cluster, true);
            cluster.startAll(ALL, NEW_REVISION, NEW_FEE);
            assertThat(declineAsLeader(cluster, absent, "first")).isEqualTo(LOST);
            cluster.node(absent).snapshot().get();
            cluster.node(absent).backUp(backup);
        }

        String location = "raftify.backup.location=" + restored.toUri();
        try (BookingCluster cluster =
                new BookingCluster(1, restored, NEW_REVISION, NEW_FEE, location, "raftify.backup.restore=backup.zip")) {
            assertThat(decline(cluster, "n1", "first")).isEqualTo(LOST);
            for (int order = 0; order < 30; order++) {
                assertThat(decline(cluster, "n1", "new-" + order)).isEqualTo("38");
            }
        }
    }

    @Test
    void harmlessEditLosesNoOutcome() throws Exception {
        try (BookingCluster cluster = cluster()) {
            String absent = declineWithoutOneMemberAndCrash(cluster, false);

            cluster.startAll(ALL, HARMLESS);

            assertThat(decline(cluster, absent, "second")).isEqualTo("30");
            assertThat(declineAsLeader(cluster, absent, "first")).isEqualTo("30");
        }
    }

    @Test
    void newBuildServesAlthoughTheLastOldMemberCrashesDuringTheCopy() throws Exception {
        try (BookingCluster cluster = cluster()) {
            String leader = cluster.members.leader();
            List<String> followers = cluster.members.others(leader);
            ALL.forEach(id -> cluster.faults(id).snapshots = Snapshots.FAIL);
            assertThat(decline(cluster, leader, "first")).isEqualTo("30");
            followers.forEach(id -> cluster.redeploy(id, NEW_REVISION, NEW_FEE, "snapshots=FAIL"));
            PATIENTLY.until(() -> cluster.node(leader).deployment().standbys().containsAll(followers));

            cluster.members.crash(leader);
            followers.forEach(id -> cluster.faults(id).end());

            assertThat(cluster.pay(followers.get(0), "next")).isEqualTo(80 + 88);
            assertThat(decline(cluster, followers.get(1), "first")).isEqualTo(LOST);
        }
    }

    /** The opening payment is in the snapshots, because the new fee would change it in a replay. */
    private BookingCluster cluster() throws Exception {
        BookingCluster cluster = new BookingCluster(3, directory, Members.NO_SHUTDOWN_SNAPSHOT);
        cluster.assertTotalEverywhere(80);
        for (String id : ALL) {
            cluster.node(id).snapshot().get();
        }
        return cluster;
    }

    /** Returns the member that has missed the call. */
    private static String declineWithoutOneMemberAndCrash(BookingCluster cluster, boolean sealed) {
        String leader = cluster.members.leader();
        List<String> followers = cluster.members.others(leader);
        cluster.members.crash(followers.get(0));
        assertThat(decline(cluster, leader, "first")).isEqualTo("30");
        if (sealed) {
            // A leader that stops gracefully seals its state.
            cluster.members.stop(leader);
        } else {
            cluster.members.crash(leader);
        }
        cluster.members.crash(followers.get(1));
        return followers.get(0);
    }

    private static String declineAsLeader(BookingCluster cluster, String id, String order) throws Exception {
        cluster.members.awaitReady(id);
        cluster.node(id).change(ClusterChange.lead(id), DEADLINE).get();
        return decline(cluster, id, order);
    }

    /** Returns the missing amount, or {@link #LOST}. */
    private static String decline(BookingCluster cluster, String id, String order) {
        return answer(() -> {
            try {
                cluster.book(id).decline(order);
                return "accepted";
            } catch (Declined declined) {
                return Integer.toString(declined.missing);
            } catch (OutcomeUnknownException unknown) {
                if (String.valueOf(unknown.getMessage()).contains(LOST)) {
                    return LOST;
                }
                throw unknown;
            }
        });
    }
}
