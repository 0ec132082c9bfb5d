package io.raftify.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.deployment.BusyCluster.Setup;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Kills, pauses, slows and restarts members, cuts their links, transfers the leadership and rolls out a build, while calls arrive at 70% of
 * the capacity. The volumes are as small as the manual allows. The next fault does not wait until a member has caught up. After the last
 * fault, all members must become ready without an operator. For a longer series, run
 * {@code .ci/run busy -Dtest=BusyDayTests -Draftify.test.seed=100 -Draftify.test.round-count=20}.
 *
 * <p>Every answer must agree with the final state, and some command must succeed in every 5 s. The only exceptions are those of
 * {@link Availability.Excuse}. The manual has further ones, which this test does not grant:
 *
 * <ul>
 *   <li>A stalled leader can stay for up to 80 s. The day has no backup and no slow disk, and only followers run long queries.
 *   <li>A leader can be unverified after a crash during a deployment, or after a result has varied. The rollout meets no fault, and all
 *       commands are deterministic.
 *   <li>A switch to a build that changes results pauses commands for one copy and one snapshot. Those must fit into the limit.
 *   <li>A member that replays does not install the leader's snapshot before its batch ends. Only a member that was held back needs one.
 * </ul>
 */
@Tag("slow")
@DisabledOnOs(OS.WINDOWS)
class BusyDayTests {

    /** A heap state of 24 MB. */
    private static final int HEAP_BLOCKS = 48;

    /** "Disk" in docs/production.md asks for 200 MB, the reserve of 64 MB, and 3.25 times a table file of up to 8 MB. */
    private static final int VOLUME_MEGABYTES = 290;

    /** The rows that overflow a difference make the table file 60 MB larger. */
    private static final int VOLUME_WITH_WALLETS_MEGABYTES = VOLUME_MEGABYTES + 195;

    private static final List<String> WALLETS = List.of("ledger.wallets=true");

    static LongStream seeds() {
        long first = Long.getLong("raftify.test.seed", 1);
        return LongStream.range(first, first + Integer.getInteger("raftify.test.round-count", 2));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void everyAnswerStaysTrueAndAMajorityWithTheCurrentStateServes(long seed) throws IOException, InterruptedException {
        DayPlan plan = DayPlan.of(seed);
        System.out.println("seed " + seed + ": " + plan);
        int volume = plan.edit() == Edit.FEE ? VOLUME_WITH_WALLETS_MEGABYTES : VOLUME_MEGABYTES;
        BusyCluster.run("busy-" + seed, new Setup(plan.history(), HEAP_BLOCKS, volume), WALLETS, busy -> {
            // The rollout replaces that member last, so it runs while the rows change.
            Charges charges = new Charges(busy.cluster, busy.cluster.members.get(2));
            new BusyDay(busy, charges).run(plan, busy.compile(plan.edit()));
            Audit audit = busy.finishAndVerify();
            charges.finishAndVerify();

            busy.verifyNoOutage();
            if (plan.edit() == Edit.FEE) {
                assertThat(busy.cluster.members.get(0).process.log())
                        .content()
                        .as("the log of the member whose difference has overflowed")
                        .contains("Copied another");
            }
            assertThat(audit.periods(Edit.FEE))
                    .as("whether the fee applied")
                    .isEqualTo(plan.edit() == Edit.FEE ? List.of(false, true) : List.of(false));
            Availability availability = busy.timeline().availability();
            assertThat(availability.excused().values().stream().reduce(Duration.ZERO, Duration::plus))
                    .as("the time in which the cluster did not have to serve")
                    .isLessThan(Duration.ofNanos(availability.to - availability.from)
                            .dividedBy(2));
        });
    }
}
