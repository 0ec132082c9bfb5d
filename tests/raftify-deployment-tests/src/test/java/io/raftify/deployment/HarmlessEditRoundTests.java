package io.raftify.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Stops or kills all members under load, with timers and effects, and starts them with builds that compute the same. One member then
 * stays short of disk space to the end, through a rolling deployment. An operator only accepts a replay that no digest
 * covers, which can be needed after a kill.
 */
@Tag("slow")
@DisabledOnOs(OS.WINDOWS)
class HarmlessEditRoundTests {

    private static final int RESTARTS = 3;
    private static final Pattern ACCEPTANCE = Pattern.compile("accept-through=(\\d+)");

    static LongStream seeds() {
        long first = Long.getLong("raftify.test.seed", 1);
        return LongStream.range(first, first + Integer.getInteger("raftify.test.round-count", 2));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void everyAnswerStaysTrueAndAllMembersServe(long seed) throws IOException {
        Random random = Round.faults(seed);
        try (LedgerCluster cluster = new LedgerCluster("harmless-" + seed)) {
            cluster.log("seed " + seed);
            Build build = Build.compile(Set.of(), cluster.work);
            cluster.start(build);
            try (Traffic traffic = new Traffic(cluster, seed, Instance.Status::started)) {
                for (int restart = 0; restart < RESTARTS; restart++) {
                    traffic.awaitServing();
                    // The second of these builds can be a rollback to the first.
                    restartAll(
                            cluster, random, revision(restart == 1 && random.nextBoolean() ? "" : "edit-" + restart));
                }
                traffic.awaitServing();
                deployBesideAFullDisk(cluster, traffic, random);

                traffic.finishAndVerify();
            }
        }
    }

    private static void restartAll(LedgerCluster cluster, Random random, String revision) {
        List<Instance> order = shuffled(cluster, random);
        boolean killed = false;
        for (Instance member : order) {
            boolean graceful = random.nextBoolean();
            killed |= !graceful;
            cluster.log((graceful ? "stopping " : "killing ") + member);
            // Nobody drains the member, so its calls are in flight.
            if (graceful) {
                member.process.terminate();
            } else {
                member.process.kill();
            }
            member.process.awaitExit();
        }
        Collections.reverse(order);
        cluster.log("starting " + order + " with " + revision);
        order.forEach(member -> member.start(member.build(), revision));
        OptionalLong unverified = killed ? awaitReadyOrUnverified(cluster) : OptionalLong.empty();
        if (unverified.isPresent()) {
            String acceptance = "raftify.replay.accept-through=" + unverified.getAsLong();
            cluster.log("restarting all with " + acceptance);
            order.forEach(member -> member.process.terminate());
            order.forEach(member -> member.process.awaitExit());
            order.forEach(member -> member.start(member.build(), revision, acceptance));
        }
        order.forEach(cluster::awaitReady);
    }

    /** Returns the highest value that the members ask to accept, once all of them know a leader. */
    private static OptionalLong awaitReadyOrUnverified(LedgerCluster cluster) {
        List<Long> asked = new ArrayList<>();
        cluster.await("all members are ready, or wait for an acceptance", () -> {
            asked.clear();
            if (cluster.members.stream().allMatch(member -> member.status().ready())) {
                return true;
            }
            cluster.members.stream()
                    .flatMap(member ->
                            ACCEPTANCE.matcher(member.ask("waiting").text()).results())
                    .forEach(value -> asked.add(Long.parseLong(value.group(1))));
            return !asked.isEmpty()
                    && cluster.members.stream()
                            .allMatch(member -> member.status().leader() != null);
        });
        return asked.stream().mapToLong(Long::longValue).max();
    }

    private static void deployBesideAFullDisk(LedgerCluster cluster, Traffic traffic, Random random) {
        List<Instance> order = shuffled(cluster, random);
        // With less than half of its reserve, the member would not even store the log.
        long reserve = cluster.work.toFile().getUsableSpace() * 5 / 4;
        for (Instance member : order) {
            boolean full = member.equals(order.get(0));
            cluster.log("replacing " + member + (full ? ", which is short of disk space from now on" : ""));
            member.drainAndTerminate();
            member.process.awaitExit();
            member.start(
                    member.build(),
                    revision("last"),
                    "raftify.storage.min-free-space=" + (full ? reserve + "B" : "64MB"));
            cluster.awaitReady(member);
        }
        traffic.awaitServing();
        Instance leader = cluster.leader();
        assertThat(leader).isNotEqualTo(order.get(0));
        assertThat(leader.require("deciding")).isEqualTo(leader.require("build " + leader));
    }

    private static String revision(String name) {
        return "raftify.deployment.revision=" + name;
    }

    private static List<Instance> shuffled(LedgerCluster cluster, Random random) {
        List<Instance> order = new ArrayList<>(cluster.members);
        Collections.shuffle(order, random);
        return order;
    }
}
