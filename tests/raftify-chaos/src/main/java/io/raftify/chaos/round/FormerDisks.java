package io.raftify.chaos.round;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** Moves one member between empty data directories and those that it had before. */
final class FormerDisks {

    /** Long enough for an election that must not succeed. */
    private static final int ELECTION_TIMEOUTS = 4;

    /** More than can be in flight, so that the last one began after the wait. */
    private static final int WRITES = 50;

    private final OperatorRound.Cluster cluster;
    private final String member;
    private final RandomGenerator random;
    private final List<String> actions;
    private final List<Path> former = new ArrayList<>();

    FormerDisks(OperatorRound.Cluster cluster, String member, RandomGenerator random, List<String> actions) {
        this.cluster = cluster;
        this.member = member;
        this.random = random;
        this.actions = actions;
    }

    /** Restarts the member on another directory. It may still be rejoining from the last call. */
    void switchDisk() {
        cluster.shutDown(member);
        mount(former.isEmpty() || random.nextInt(3) > 0 ? former.size() : random.nextInt(former.size()));
        cluster.start(member);
    }

    /**
     * Lets the member acknowledge writes that a minority misses, and then starts only that minority, and the member on a former disk.
     * Stops all writes, and leaves the other members stopped.
     *
     * @return the offences
     */
    List<String> returnWithoutTheMajority(Availability availability) {
        List<String> others = new ArrayList<>(cluster.members());
        others.remove(member);
        List<String> behind = new ArrayList<>();
        while (behind.size() < (cluster.members().size() - 1) / 2) {
            behind.add(others.remove(random.nextInt(others.size())));
        }
        actions.add("stop " + behind + ", write, stop all");
        behind.forEach(cluster::shutDown);
        long before = availability.writes();
        Await.until(
                "writes after " + actions,
                OperatorRound.PATIENCE,
                () -> availability.writes() >= before + WRITES ? null : "too few were acknowledged");
        others.forEach(cluster::shutDown);
        cluster.shutDown(member);
        mount(random.nextInt(former.size()));
        behind.add(member);
        behind.forEach(cluster::start);
        Await.until(
                "the start of " + behind,
                OperatorRound.PATIENCE,
                () -> behind.stream().allMatch(name -> cluster.look(name) != null) ? null : "not all answer");
        long end = System.nanoTime()
                + ELECTION_TIMEOUTS * cluster.electionTimeout().toNanos();
        Await.until(
                "an election among " + behind,
                OperatorRound.PATIENCE,
                () -> anyLeads(behind) || System.nanoTime() - end > 0 ? null : "too early");
        return anyLeads(behind) ? List.of(behind + " elected a leader that lacks acknowledged writes") : List.of();
    }

    private boolean anyLeads(List<String> members) {
        return members.stream().map(cluster::look).anyMatch(sight -> sight != null && sight.leading());
    }

    /** Exchanges the stopped member's directory for a former one, or for none if the index is past the last. */
    private void mount(int index) {
        Path data = cluster.dataDirectory(member);
        try {
            Path kept = Files.createTempDirectory(data.toAbsolutePath().resolveSibling("."), member + "-former-")
                    .resolve("data");
            // A process that was stopped early has not created it.
            Files.move(Files.createDirectories(data), kept);
            if (index < former.size()) {
                Files.move(former.set(index, kept), data);
                actions.add(member + " on former disk " + index);
            } else {
                former.add(kept);
                actions.add(member + " on an empty disk");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
