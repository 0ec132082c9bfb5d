package io.raftify.chaos.process;

import io.raftify.chaos.round.Await;
import io.raftify.chaos.round.Fault;
import io.raftify.chaos.round.MemberFaults;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/** What can happen to processes, wherever they run. */
public final class ProcessFaults {

    private final ProcessCluster cluster;

    public ProcessFaults(ProcessCluster cluster) {
        this.cluster = cluster;
    }

    public List<Fault> all() {
        List<Fault> all = new ArrayList<>(List.of(
                leaderKilled(),
                Fault.of("member killed", random -> killed(cluster.some(1, random))),
                Fault.of("two killed", random -> killed(cluster.some(2, random))),
                allKilled(),
                killedWhileCompacting(),
                Fault.of("disk lost", random -> diskLost(cluster.some(1, random).get(0))),
                Fault.of(
                        "bytes flipped",
                        random -> bytesFlipped(cluster.some(1, random).get(0), random))));
        all.addAll(pauses());
        all.addAll(new MemberFaults(cluster).all());
        return List.copyOf(all);
    }

    /** Faults of clients and of the leader take turns with those of {@link #all()}. */
    Fault withClients(List<String> clients) {
        Function<RandomGenerator, String> one = random -> clients.get(random.nextInt(clients.size()));
        return Fault.dealt(List.of(
                Fault.of("client killed", random -> restarted(one.apply(random))),
                Fault.of("client paused", random -> paused(List.of(one.apply(random)))),
                Fault.of("leader killed", random -> restarted(cluster.leaderOrAny())),
                leaderPaused(),
                Fault.dealt(all())));
    }

    /** Lasts until the process is back. Otherwise, kills on a slow machine overlap until no call succeeds. */
    private Fault.Ongoing restarted(String name) {
        Fault.Ongoing killed = killed(List.of(name));
        MemberProcess victim = cluster.process(name);
        return Fault.ongoing(killed.description(), () -> {
            killed.end();
            Await.until(
                    name + " has started",
                    Duration.ofMinutes(5),
                    () -> victim.reachable() || !victim.alive() ? null : "see " + victim.log());
        });
    }

    List<Fault> pauses() {
        return List.of(
                leaderPaused(),
                Fault.of("member paused", random -> paused(cluster.some(1, random))),
                Fault.of("two paused", random -> paused(cluster.some(2, random))),
                Fault.of("all paused", random -> paused(cluster.members())));
    }

    Fault leaderKilled() {
        return Fault.of("leader killed", random -> killed(List.of(cluster.leaderOrAny())));
    }

    Fault leaderPaused() {
        return Fault.of("leader paused", random -> paused(List.of(cluster.leaderOrAny())));
    }

    Fault allKilled() {
        return Fault.of("all killed", random -> killed(cluster.members()));
    }

    Fault killedWhileCompacting() {
        return Fault.of("killed while compacting", random -> {
            List<String> compacting =
                    cluster.members().stream().filter(cluster::maintain).toList();
            List<String> victims = cluster.some(1 + random.nextInt(2), random);
            return Fault.ongoing(
                    "compaction by " + compacting + ", then kill -9 " + victims,
                    () -> killed(victims).end());
        });
    }

    /** At the same moment, not one after the other. */
    private Fault.Ongoing killed(List<String> names) {
        List<MemberProcess> victims = names.stream().map(cluster::process).toList();
        victims.forEach(MemberProcess::signalKill);
        victims.forEach(MemberProcess::awaitEnd);
        return Fault.ongoing("kill -9 " + names, () -> victims.forEach(MemberProcess::start));
    }

    private Fault.Ongoing diskLost(String name) {
        if (!cluster.mayLoseDisk()) {
            return killed(List.of(name));
        }
        MemberProcess victim = cluster.process(name);
        victim.loseDisk();
        return Fault.ongoing("disk of " + name + " lost", victim::start);
    }

    private Fault.Ongoing bytesFlipped(String name, RandomGenerator random) {
        if (!cluster.mayLoseDisk()) {
            return killed(List.of(name));
        }
        String where = cluster.damage(name, random);
        return Fault.ongoing(
                where + " of " + name + " flipped", () -> cluster.process(name).start());
    }

    private Fault.Ongoing paused(List<String> names) {
        List<MemberProcess> victims = names.stream().map(cluster::process).toList();
        victims.forEach(MemberProcess::pause);
        return Fault.ongoing("SIGSTOP " + names, () -> victims.forEach(MemberProcess::resume));
    }
}
