package io.raftify.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.deployment.Availability.Uptime;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Three members with the default settings, whose commands take 10 ms and arrive at 70% of the capacity. */
final class BusyCluster {

    interface Scenario {
        void run(BusyCluster busy) throws IOException, InterruptedException;
    }

    /**
     * What the members have before the load begins.
     *
     * @param history the number of commands that the log holds
     * @param heapBlocks the size of the heap state, in blocks of {@link LargeCommands#BYTES}
     * @param volumeMegabytes the size of each volume, or 0 for ordinary directories
     */
    record Setup(int history, int heapBlocks, int volumeMegabytes) {

        static final Setup EMPTY = new Setup(0, 0, 0);
    }

    /** Some command must succeed within this time. */
    private static final Duration OUTAGE = Duration.ofSeconds(5);

    /** One request writes at most this many commands, so that it ends within its timeout. */
    private static final int HISTORY_PER_REQUEST = 2_000;

    /** The scenario begins after this many prompt answers in a row. */
    private static final int WARM_CALLS = 200;

    final LedgerCluster cluster;
    final Traffic traffic;
    final LargeCommands large;
    final Arrivals arrivals;

    private final Setup setup;
    private long from = System.nanoTime();
    private @Nullable Long to;

    private BusyCluster(LedgerCluster cluster, Setup setup) {
        this.cluster = cluster;
        this.setup = setup;
        this.traffic = new Traffic(cluster);
        this.large = new LargeCommands(cluster);
        this.arrivals = new Arrivals(cluster, traffic, large);
    }

    /**
     * Runs the scenario under load. A failure has the timeline in its message. The timeline, the calls and the members' logs stay in
     * {@code target/deployments}.
     */
    static void run(String name, Setup setup, List<String> properties, Scenario scenario)
            throws IOException, InterruptedException {
        List<String> all = new ArrayList<>(properties);
        all.addAll(List.of("ledger.history=true", "ledger.bulk=true"));
        try (LedgerCluster cluster = new LedgerCluster(name, all.toArray(String[]::new))) {
            if (setup.volumeMegabytes() > 0) {
                cluster.mountVolumes(setup.volumeMegabytes());
            }
            cluster.start(Build.compile(Set.of(Edit.COSTLY), cluster.work));
            withoutCost(cluster, () -> prepare(cluster, setup));
            new BusyCluster(cluster, setup).observe(scenario);
        }
    }

    private static void prepare(LedgerCluster cluster, Setup setup) {
        Instance leader = cluster.leader();
        for (int block = 0; block < setup.heapBlocks(); block++) {
            leader.require("keep " + LargeCommands.BYTES);
        }
        for (int left = setup.history(); left > 0; left -= HISTORY_PER_REQUEST) {
            leader.require("history " + Math.min(left, HISTORY_PER_REQUEST));
        }
        cluster.log("the log holds " + setup.history() + " commands");
    }

    private void observe(Scenario scenario) throws IOException, InterruptedException {
        try (traffic) {
            try {
                cluster.await("the members keep up with the load, which needs two idle cores", this::keepsUp);
                from = System.nanoTime();
                scenario.run(this);
            } finally {
                stopArrivals();
            }
        } catch (AssertionError | RuntimeException failure) {
            // A wait can time out because of an outage, before the scenario has checked for one.
            Timeline timeline = timeline();
            throw new AssertionError(
                    "%s%nOutages: %s%nThe logs are in %s. %s"
                            .formatted(failure.getMessage(), timeline.outages(OUTAGE), cluster.work, timeline.text()),
                    failure);
        } finally {
            Files.writeString(cluster.work.resolve("timeline.txt"), timeline().text());
        }
    }

    /** The first calls are slow, because the JVMs still load and compile code. */
    private boolean keepsUp() {
        List<Call> calls = traffic.calls();
        return calls.size() >= WARM_CALLS
                && calls.subList(calls.size() - WARM_CALLS, calls.size()).stream()
                        .allMatch(Call::returnedPromptly)
                && current().size() == cluster.members.size();
    }

    Build compile(Edit edit) throws IOException {
        return Build.compile(EnumSet.of(Edit.COSTLY, edit), cluster.work);
    }

    /** Lets all members catch up within seconds, where a replay at its full cost would take many minutes. */
    void catchUp() {
        cluster.log("commands cost nothing until all members have caught up");
        withoutCost(cluster, () -> {});
        cluster.log("commands take 10 ms again");
    }

    private static void withoutCost(LedgerCluster cluster, Runnable action) {
        askAll(cluster, "work false");
        action.run();
        cluster.members.forEach(cluster::awaitReady);
        // A ready member can still be thousands of such commands behind. It answers a query only after them.
        askAll(cluster, "READ " + Book.PAYMENTS);
        askAll(cluster, "work true");
    }

    private static void askAll(LedgerCluster cluster, String request) {
        for (Instance member : cluster.members) {
            cluster.await(
                    member + " answers '" + request + "'",
                    () -> member.ask(request).returned());
        }
    }

    /** Ends the load, and checks every answer against the final state of all members. */
    Audit finishAndVerify() throws IOException, InterruptedException {
        stopArrivals();
        catchUp();
        for (Instance member : cluster.members) {
            assertThat(member.require("history-sizes"))
                    .as("the commands and rows of the history on %s", member)
                    .isEqualTo(setup.history() + " " + setup.history());
        }
        large.verify(setup.heapBlocks());
        return traffic.finishAndVerify();
    }

    void verifyNoOutage() {
        assertThat(timeline().outages(OUTAGE))
                .as("outages of %s", cluster.work.getFileName())
                .isEmpty();
    }

    private void stopArrivals() throws InterruptedException {
        if (to == null) {
            to = System.nanoTime();
            arrivals.stop();
        }
    }

    /** The members that have kept the current state. */
    Set<String> current() {
        Availability availability = timeline().availability();
        return availability.currentAt(availability.to);
    }

    Timeline timeline() {
        List<Call> calls = traffic.calls();
        List<Uptime> uptimes = arrivals.probes.stream()
                .flatMap(probe -> probe.uptimes().stream())
                .toList();
        List<Uptime> backlogs = arrivals.probes.stream()
                .flatMap(probe -> probe.backlogs().stream())
                .toList();
        Availability availability =
                new Availability(uptimes, backlogs, calls, from, to == null ? System.nanoTime() : to);
        return new Timeline(availability, calls, List.copyOf(cluster.events));
    }
}
