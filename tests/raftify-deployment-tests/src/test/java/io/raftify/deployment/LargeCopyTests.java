package io.raftify.deployment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.springframework.util.StringUtils;

/** Deploys under load, with heaps of 128 MB and slow links. A difference then holds about 16 MB of rows. */
@Tag("slow")
class LargeCopyTests {

    private static final long LINK_BYTES_PER_SECOND = 3_000_000;
    private static final int OVERFLOW_MEGABYTES = 20;

    /** While that many megabytes of rows change, about 8 MB of long keys change too. A member's list of changes holds 4 MB. */
    private static final int LIST_OVERFLOW_MEGABYTES = 10;

    private static final String WHOLE_FIRST = "entries of the StoredMap 'wallets.first' from a peer";
    private static final String WHOLE_SECOND = "entries of the StoredMap 'wallets.second' from a peer";
    private static final String INDEXED = "Built the index ByCents of the StoredMap 'wallets.first'";
    private static final String ROUND = "Copied another";
    private static final String ENDLESS = "Roll back, or pause the writes";

    private LedgerCluster cluster;
    private Charges charges;
    private Build first;

    /** The order of the rollout, which ends with the first leader. */
    private final List<Instance> order = new ArrayList<>();

    @BeforeEach
    void start(TestInfo test) throws IOException {
        String name = "copies-" + test.getTestMethod().orElseThrow().getName();
        cluster = new LedgerCluster(name, "ledger.wallets=true", "ledger.bulk=true");
        cluster.heapMegabytes = 128;
        cluster.limitLinks(LINK_BYTES_PER_SECOND);
        first = Build.compile(Set.of(), cluster.work);
        cluster.start(first);
        Instance leader = cluster.leader();
        order.addAll(cluster.members);
        order.sort(Comparator.comparing(leader::equals));
        charges = new Charges(cluster, leader);
    }

    @AfterEach
    void stop() {
        charges.close();
        cluster.close();
    }

    @Test
    void changedFeeNeedsOneWholeCopyAndAShortPause() throws IOException {
        charges.burst("first", 45);
        charges.begin(45);
        Build fee = compile(Edit.FEE);

        for (Instance member : order.subList(0, 2)) {
            stop(member);
            charges.awaitChanges(OVERFLOW_MEGABYTES);
            member.start(fee);
            cluster.awaitReady(member);
        }
        finish(fee);

        order.subList(0, 2)
                .forEach(member -> assertThat(count(member, WHOLE_FIRST))
                        .as("the whole copies of %s", member)
                        .isOne());
        assertThat(charges.failures).isEmpty();
        assertThat(charges.longestCall()).isLessThan(Duration.ofSeconds(3));
    }

    @Test
    void roundsGoOnAfterTheSecondMapIsCopiedWholeAndAfterAFailure() throws IOException {
        charges.burst("first", OVERFLOW_MEGABYTES);
        charges.burst("second", OVERFLOW_MEGABYTES);
        Build fee = compile(Edit.FEE);
        Instance canary = order.get(0);
        stop(canary);
        charges.burst("first", OVERFLOW_MEGABYTES);
        cluster.limitLinks(LINK_BYTES_PER_SECOND / 2);
        canary.start(fee);

        awaitLine(canary, WHOLE_FIRST, 1);
        assertThat(canary.ask("trust").text()).contains("is copying the state of a peer");
        charges.burst("first", OVERFLOW_MEGABYTES);
        charges.burst("second", OVERFLOW_MEGABYTES);
        cluster.limitLinks(LINK_BYTES_PER_SECOND);
        awaitLine(canary, WHOLE_SECOND, 1);
        cluster.resetLinksOf(canary);
        awaitLine(canary, "A round of the copy from", 1);
        awaitLine(canary, WHOLE_SECOND, 2);
        charges.burst("second", OVERFLOW_MEGABYTES / 2);
        awaitLine(canary, ROUND, 2);

        cluster.awaitReady(canary);
        replace(order.get(1), fee);
        finish(fee);
        assertThat(count(canary, WHOLE_FIRST)).isOne();
        assertThat(count(canary, WHOLE_SECOND)).isEqualTo(2);
    }

    @Test
    void memberThatIsKilledInEveryPhaseEndsWithTheSameRowsAndIndexes() throws IOException {
        charges.burst("first", OVERFLOW_MEGABYTES);
        charges.burst("second", 1);
        charges.begin(OVERFLOW_MEGABYTES);
        Build fee = compile(Edit.FEE);
        Instance canary = order.get(0);
        stop(canary);
        charges.burst("first", OVERFLOW_MEGABYTES);

        for (String phase : List.of(WHOLE_FIRST, INDEXED, ROUND)) {
            int before = count(canary, phase);
            canary.start(fee);
            awaitLine(canary, phase, before + 1);
            canary.process.close();
        }
        canary.start(fee);
        cluster.awaitReady(canary);
        canary.process.close();
        canary.start(fee);
        cluster.awaitReady(canary);

        replace(order.get(1), fee);
        finish(fee);
    }

    @Test
    void largeHeapStateIsCopiedWholeAndStillDecides() throws IOException {
        cluster.limitLinks(100 * LINK_BYTES_PER_SECOND);
        for (int block = 0; block < 2 * 17; block++) {
            order.get(2).require("keep " + LargeCommands.BYTES);
        }
        charges.begin(1);
        Build fee = compile(Edit.FEE);

        order.subList(0, 2).forEach(member -> replace(member, fee));
        finish(fee);

        order.forEach(member -> assertThat(count(member, ROUND)).isZero());
    }

    @Test
    void copiesThatOverflowTheListOfChangesAndTakeLongEndInAWarning() throws IOException {
        charges.burst("first", OVERFLOW_MEGABYTES);
        charges.beginWithLongKeys(OVERFLOW_MEGABYTES);
        Build fee = compile(Edit.FEE);
        String deciding = order.get(2).require("deciding");
        cluster.limitLinks(LINK_BYTES_PER_SECOND / 5);
        replace(order.get(0), fee);
        restartAfterTheListOfChangesOverflows(order.get(1), fee);

        await().atMost(Duration.ofMinutes(6))
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> order.get(2).require("warnings").contains(ENDLESS));

        assertThat(order.get(2).require("warnings"))
                .contains("15 MiB of rows", "fewer members hold the state", ENDLESS);
        assertThat(order.get(2).require("deciding")).isEqualTo(deciding);
        assertThat(charges.failures).isEmpty();
        charges.stop();
        cluster.limitLinks(10 * LINK_BYTES_PER_SECOND);
        finish(fee);
        order.forEach(member -> assertThat(member.require("warnings")).doesNotContain(ENDLESS));
    }

    @Test
    void copiesThatOverflowTheListOfChangesButAreShortEndInAPause() throws IOException {
        charges.burst("first", OVERFLOW_MEGABYTES);
        charges.beginWithLongKeys(OVERFLOW_MEGABYTES);
        Build fee = compile(Edit.FEE);

        replace(order.get(0), fee);
        restartAfterTheListOfChangesOverflows(order.get(1), fee);
        finish(fee);

        assertThat(count(order.get(1), WHOLE_FIRST)).isGreaterThan(3);
    }

    @Test
    void addedFieldIsDeployedRolledBackAndDeployedAgainWithoutARewriteOrACopy() throws IOException {
        charges.burst("first", 5);
        charges.begin(5);
        Build added = compile(Edit.ADDED_FIELD);

        for (Build build : List.of(added, first, added)) {
            for (Instance member : order) {
                charges.use(order.get(member.equals(order.get(0)) ? 1 : 0));
                replace(member, build);
            }
        }
        charges.finishAndVerify();

        for (Instance member : order) {
            assertThat(logOf(member))
                    .contains("Checking the")
                    .doesNotContain("Converting the", "Building the index", "stands by", "from a peer");
        }
    }

    private Build compile(Edit edit) throws IOException {
        return Build.compile(Set.of(edit), cluster.work);
    }

    private void stop(Instance member) {
        member.drainAndTerminate();
        member.process.awaitExit();
        cluster.log(member + " has stopped");
    }

    private void replace(Instance member, Build build) {
        stop(member);
        member.start(build);
        cluster.awaitReady(member);
    }

    private void restartAfterTheListOfChangesOverflows(Instance member, Build build) {
        stop(member);
        charges.awaitChanges(LIST_OVERFLOW_MEGABYTES);
        member.start(build);
    }

    /** Waits for the switch, replaces the last member, and compares all three. */
    private void finish(Build build) {
        Instance canary = order.get(0);
        await().atMost(Duration.ofMinutes(6))
                .pollInterval(Duration.ofMillis(200))
                .until(() -> canary.require("deciding").equals(canary.require("build " + canary.name)));
        cluster.log("the new build decides");
        cluster.limitLinks(100 * LINK_BYTES_PER_SECOND);
        cluster.awaitReady(order.get(1));
        charges.use(canary);
        replace(order.get(2), build);
        charges.finishAndVerify();
    }

    private void awaitLine(Instance member, String text, int times) {
        await(member + " logs '" + text + "' " + times + " times")
                .atMost(Duration.ofMinutes(4))
                .pollInterval(Duration.ofMillis(50))
                .until(() -> count(member, text) >= times);
        cluster.log(member + " has logged '" + text + "'");
    }

    private static int count(Instance member, String text) {
        return StringUtils.countOccurrencesOf(logOf(member), text);
    }

    private static String logOf(Instance member) {
        try {
            return Files.readString(member.process.log());
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
