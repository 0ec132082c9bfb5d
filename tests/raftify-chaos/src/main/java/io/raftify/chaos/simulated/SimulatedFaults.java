package io.raftify.chaos.simulated;

import io.raftify.chaos.round.Fault;
import io.raftify.chaos.round.Subject;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/** What happens to the members of a simulated cluster. */
final class SimulatedFaults {

    private final SimulatedCluster cluster;
    private boolean diskLost;

    SimulatedFaults(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    List<Fault> all() {
        return List.of(
                Fault.of("kill -9", this::kill),
                Fault.of("kill -9", this::kill),
                Fault.of("cut", this::cut),
                Fault.of("cut", this::cut),
                Fault.of("slow network", random -> {
                    Duration longest = Duration.ofMillis(random.nextInt(10, 4_000));
                    cluster.network().slow(longest);
                    return Fault.ongoing("messages take up to " + longest, cluster.network()::heal);
                }),
                Fault.of("stop", random -> {
                    String victim = one(random);
                    cluster.member(victim).stop();
                    return Fault.ongoing(
                            victim + " stopped", () -> cluster.member(victim).start());
                }),
                Fault.of("sync fails", random -> {
                    String victim = one(random);
                    cluster.member(victim).failDisk();
                    return Fault.ongoing("a sync of " + victim + " fails", () -> restart(victim));
                }),
                Fault.of("disk lost", random -> {
                    if (diskLost) {
                        // A majority without memory is none.
                        return kill(random);
                    }
                    diskLost = true;
                    String victim = one(random);
                    cluster.member(victim).loseDisk();
                    return Fault.ongoing(victim + " disk lost", () -> {
                        cluster.member(victim).start();
                        // The simulated engine gives a member that has less than before nothing until another one
                        // leads.
                        cluster.members().stream().filter(this::leads).forEach(this::restart);
                    });
                }),
                Fault.of("wall clock", random -> {
                    String victim = one(random);
                    Duration by = Duration.ofMinutes(random.nextInt(-120, 120));
                    cluster.member(victim).skewClock(by);
                    return Fault.ongoing(
                            "the wall clock of " + victim + " is wrong by " + by,
                            () -> cluster.member(victim).skewClock(Duration.ZERO));
                }),
                Fault.of("hand-over", random -> {
                    cluster.members().forEach(name -> cluster.member(name).handOver());
                    return Fault.ongoing("leadership handed over", () -> {});
                }));
    }

    private String one(RandomGenerator random) {
        return cluster.members().get(random.nextInt(cluster.members().size()));
    }

    private Fault.Ongoing kill(RandomGenerator random) {
        Set<String> victims = new TreeSet<>(Set.of(one(random)));
        if (random.nextInt(3) == 0) {
            cluster.members().stream().filter(each -> random.nextBoolean()).forEach(victims::add);
        }
        victims.forEach(victim -> cluster.member(victim).kill());
        return Fault.ongoing(
                "kill -9 " + victims,
                () -> victims.forEach(victim -> cluster.member(victim).start()));
    }

    private boolean leads(String member) {
        Subject.Sight sight = cluster.look(member);
        return sight != null && sight.leading();
    }

    private void restart(String victim) {
        cluster.member(victim).kill();
        cluster.member(victim).start();
    }

    private Fault.Ongoing cut(RandomGenerator random) {
        List<String> side =
                cluster.members().stream().filter(each -> random.nextBoolean()).toList();
        boolean oneWay = random.nextInt(3) == 0;
        for (String one : side) {
            for (String other : cluster.members()) {
                if (!side.contains(other)) {
                    cluster.network().cut(one, other);
                    if (!oneWay) {
                        cluster.network().cut(other, one);
                    }
                }
            }
        }
        return Fault.ongoing(side + (oneWay ? " not heard by the others" : " cut off"), cluster.network()::heal);
    }
}
