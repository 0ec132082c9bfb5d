package io.raftify.chaos.simulated;

import io.raftify.chaos.history.Fate;
import io.raftify.chaos.history.History;
import io.raftify.chaos.round.Fault;
import io.raftify.chaos.round.Judge;
import io.raftify.chaos.round.Leaders;
import io.raftify.chaos.round.Reply;
import io.raftify.chaos.round.Round;
import io.raftify.chaos.round.Workload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Calls and faults that a seed decides, each in its place in time. Of a bad round, faults are left out for as long as it stays bad. */
public final class SimulatedRound implements LongFunction<Round.Outcome> {

    private static final int CLIENTS = 5;
    private static final int FAULTS = 6;
    private static final Duration DEADLINE = Duration.ofSeconds(6);
    private static final long LONGEST_PAUSE = TimeUnit.SECONDS.toNanos(6);
    private static final long LONGEST_THOUGHT = TimeUnit.MILLISECONDS.toNanos(600);

    /**
     * @param seed of what is drawn when it begins
     * @param after the one before has ended, in nanoseconds
     * @param lasts in nanoseconds
     */
    private record Planned(int fault, long seed, long after, long lasts) {}

    @Override
    public Round.Outcome apply(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        List<Planned> plan = new ArrayList<>();
        for (int i = 0; i < FAULTS; i++) {
            plan.add(new Planned(
                    random.nextInt(Integer.MAX_VALUE),
                    random.nextLong(),
                    random.nextLong(LONGEST_PAUSE),
                    random.nextLong(LONGEST_PAUSE)));
        }
        Round.Outcome outcome = play(seed, plan);
        for (int i = plan.size() - 1; i >= 0 && !outcome.offences().isEmpty(); i--) {
            List<Planned> fewer = new ArrayList<>(plan);
            fewer.remove(i);
            Round.Outcome smaller = play(seed, fewer);
            if (!smaller.offences().isEmpty()) {
                plan = fewer;
                outcome = smaller;
            }
        }
        return outcome;
    }

    private static Round.Outcome play(long seed, List<Planned> plan) {
        SimulatedEngine.forgetMessages();
        Simulation simulation = new Simulation(seed);
        Leaders leaders = new Leaders();
        List<String> offences = new ArrayList<>();
        List<String> begun = new ArrayList<>();
        SimulatedCluster cluster =
                new SimulatedCluster(simulation, leaders, simulation.random().nextInt(4) == 0 ? 5 : 3);
        Clients clients = new Clients(simulation, cluster, new Workload(seed), offences);
        try {
            List<Fault> faults = new SimulatedFaults(cluster).all();
            for (Planned each : plan) {
                simulation.runUntil(simulation.now() + each.after);
                long now = simulation.now();
                Fault.Ongoing fault = faults.get(each.fault % faults.size()).begin(new SplittableRandom(each.seed));
                simulation.runUntil(simulation.now() + each.lasts);
                fault.end();
                begun.add(String.format(
                        Locale.ROOT,
                        "at %.1f s for %.1f s: %s",
                        (now - clients.begun) / 1e9,
                        each.lasts / 1e9,
                        fault.description()));
            }
            clients.stopping = true;
            cluster.recover();
            clients.writeEverywhere();
            simulation.runUntil(simulation.now() + DEADLINE.multipliedBy(2).toNanos());
            clients.readEverything();
            simulation.runUntil(simulation.now() + DEADLINE.multipliedBy(2).toNanos());
            if (clients.underWay != 0) {
                offences.add(clients.underWay + " calls have not ended");
            }
            offences.addAll(Judge.offences(cluster, leaders, clients.history));
        } catch (RuntimeException offence) {
            offences.add(offence.toString());
        }
        return new Round.Outcome(seed, begun, clients.history, leaders.terms(), offences);
    }

    private static final class Clients {

        private final Simulation simulation;
        private final SimulatedCluster cluster;
        private final Workload workload;
        private final List<String> offences;
        private final History history = new History();
        private final long begun;
        private boolean stopping;
        private int underWay;

        Clients(Simulation simulation, SimulatedCluster cluster, Workload workload, List<String> offences) {
            this.simulation = simulation;
            this.cluster = cluster;
            this.workload = workload;
            this.offences = offences;
            this.begun = simulation.now();
            for (int client = 0; client < CLIENTS; client++) {
                later(client);
            }
        }

        /** In no process: clients outlive members. */
        private void later(int client) {
            simulation.at(simulation.now() + simulation.random().nextLong(LONGEST_THOUGHT), null, () -> {
                if (!stopping) {
                    List<String> members = cluster.members();
                    String member = members.get(simulation.random().nextInt(members.size()));
                    call(client, member, workload.next(simulation.random()), reply -> later(client));
                }
            });
        }

        private void call(int client, String member, Workload.Numbered numbered, Consumer<@Nullable Reply> then) {
            long invoked = simulation.now();
            underWay++;
            var unused = cluster.call(member, numbered.id(), numbered.action(), DEADLINE)
                    .whenComplete((reply, offence) -> {
                        underWay--;
                        if (offence != null) {
                            offences.add(String.valueOf(offence.getMessage()));
                        }
                        history.add(numbered.ended(
                                client, member, invoked - begun, simulation.now() - begun, reply, offence));
                        then.accept(reply);
                    });
        }

        void writeEverywhere() {
            for (String member : cluster.members()) {
                call(-1, member, workload.write(), reply -> {
                    if (reply != null && reply.fate() != Fate.RETURNED) {
                        offences.add("a write at " + member + " failed after healing: " + reply.reason());
                    }
                });
            }
        }

        void readEverything() {
            for (String member : cluster.members()) {
                workload.reads().forEach(read -> call(-1, member, read, reply -> {}));
            }
        }
    }
}
