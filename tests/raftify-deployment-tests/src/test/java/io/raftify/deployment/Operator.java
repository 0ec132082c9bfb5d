package io.raftify.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/** Follows the remedies of the manual that lose nothing. It never overrides a check. */
final class Operator {

    private static final String NEEDS_DECIDING_BUILD = "No running voter has the deciding build";

    /** A member that has only just joined may still end the wait. */
    private static final Duration GRACE = Duration.ofSeconds(3);

    private final LedgerCluster cluster;
    private final Traffic traffic;
    private final Random random;
    private final Map<String, Build> buildsByName = new HashMap<>();

    Operator(LedgerCluster cluster, Traffic traffic, long seed) {
        this.cluster = cluster;
        this.traffic = traffic;
        this.random = new Random(seed);
    }

    /** Notes what the cluster calls each running build. All members must be ready. */
    void noteBuilds() {
        cluster.members.forEach(member -> buildsByName.put(member.require("build " + member), member.build()));
    }

    void awaitDeciding(Build build) {
        cluster.await(
                build.edits() + " decides",
                () -> leader().filter(leader -> leader.build().equals(build) && decides(leader))
                        .isPresent());
    }

    /** Waits until the running members answer commands. If they ask for the deciding build, any one of them restarts with it. */
    void recover() {
        Build missing = awaitLeaderOrMissingBuild().orElse(null);
        if (missing != null) {
            List<Instance> voters = running();
            Instance voter = voters.get(random.nextInt(voters.size()));
            cluster.log("the cluster waits for " + missing.edits() + ", so " + voter + " restarts with that build");
            voter.process.close();
            voter.start(missing);
            cluster.await(
                    "a leader with the deciding build",
                    () -> leader().filter(Operator::decides).isPresent());
        }
        Instance leader = cluster.leader();
        cluster.awaitReady(leader);
        traffic.probe(leader);
    }

    private Optional<Build> awaitLeaderOrMissingBuild() {
        AtomicLong missingSince = new AtomicLong(System.nanoTime());
        AtomicReference<Optional<Build>> missing = new AtomicReference<>(Optional.empty());
        cluster.await("a leader that decides, or that asks for the deciding build", () -> {
            Optional<Instance> leader = leader();
            missing.set(leader.flatMap(this::missingBuild));
            if (missing.get().isPresent()) {
                return System.nanoTime() - missingSince.get() > GRACE.toNanos();
            }
            missingSince.set(System.nanoTime());
            return leader.filter(Operator::decides).isPresent();
        });
        return missing.get();
    }

    /** The build that the leader asks for. While a member runs that build, the cluster must heal without help. */
    private Optional<Build> missingBuild(Instance leader) {
        List<Instance> running = running();
        if (!leader.ask("warnings").text().contains(NEEDS_DECIDING_BUILD)
                || running.stream().anyMatch(member -> member.status().leader() == null)) {
            return Optional.empty();
        }
        return Optional.ofNullable(buildsByName.get(leader.ask("deciding").text()))
                .filter(build ->
                        running.stream().noneMatch(member -> member.build().equals(build)));
    }

    /** Starts a member that has lost its disk under the same node id, and waits until another member may be touched. */
    void replaceLost(Instance member, Build build) {
        assertThat(hasRejoined(member))
                .as("whether %s has lost a disk before", member)
                .isFalse();
        cluster.log("replacing the lost " + member + " with " + build.edits());
        member.start(build);
        cluster.awaitReady(member);
        cluster.await(member + " votes again", () -> hasRejoined(member));
    }

    private static boolean hasRejoined(Instance member) {
        try {
            return new String(Files.readAllBytes(member.process.log()), StandardCharsets.UTF_8).contains("votes again");
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private List<Instance> running() {
        return cluster.members.stream()
                .filter(member -> member.process.isAlive())
                .toList();
    }

    private Optional<Instance> leader() {
        return running().stream()
                .filter(member -> member.name.equals(member.status().leader()))
                .findFirst();
    }

    private static boolean decides(Instance member) {
        Answer deciding = member.ask("deciding");
        return deciding.returned() && deciding.equals(member.ask("build " + member));
    }
}
