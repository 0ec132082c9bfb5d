package io.raftify.chaos.round;

import static java.util.stream.Collectors.joining;

import io.raftify.chaos.history.Fate;
import io.raftify.chaos.history.History;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * One workload under one seeded plan of faults, and the judgement. The seed decides clients, actions, faults, victims
 * and durations; how they interleave is the machine's.
 *
 * @param duration of the calls, before everything is healed
 */
public record Round(long seed, Plan plan, Duration duration) {

    /**
     * @param clients how many there are
     * @param callsPerSecond of all of them together
     * @param deadline of a call
     * @param shortest a fault lasts
     * @param longest a fault lasts
     */
    public record Plan(
            List<Fault> faults,
            int clients,
            int callsPerSecond,
            Duration deadline,
            Duration shortest,
            Duration longest) {}

    /**
     * What came of it.
     *
     * @param offences what must not have been; empty in a good round
     */
    public record Outcome(long seed, List<String> faults, History history, int terms, List<String> offences) {

        @Override
        public String toString() {
            return String.format(
                    "seed %d: %d returned, %d not applied, %d unknown, %d terms, faults %s: %s",
                    seed,
                    history.count(Fate.RETURNED),
                    history.count(Fate.NOT_APPLIED),
                    history.count(Fate.UNKNOWN),
                    terms,
                    faults,
                    offences.isEmpty()
                            ? "good"
                            : "BAD"
                                    + offences.stream()
                                            .map(each -> System.lineSeparator() + "  " + each)
                                            .collect(joining()));
        }
    }

    public Outcome play(Subject subject, Leaders leaders) {
        return play(subject, leaders, null);
    }

    /** @param last begins after the faults of the plan, and lasts until the other members have served; null for none */
    public Outcome play(Subject subject, Leaders leaders, @Nullable Sickness last) {
        SplittableRandom random = new SplittableRandom(seed);
        subject.reset(seed);
        Clients clients = new Clients(subject, plan.deadline(), seed);
        clients.start(plan.clients(), plan.callsPerSecond(), random.split());
        List<String> begun = new ArrayList<>();
        List<String> offences = new ArrayList<>();
        long end = System.nanoTime() + duration.toNanos();
        pause(plan.shortest(), end);
        while (System.nanoTime() - end < 0) {
            // Now and then two at once.
            List<Fault.Ongoing> ongoing = new ArrayList<>();
            for (int i = random.nextInt(4) == 0 ? 2 : 1; i > 0; i--) {
                Fault.Ongoing one =
                        plan.faults().get(random.nextInt(plan.faults().size())).begin(random);
                ongoing.add(one);
            }
            long began = System.nanoTime();
            pause(between(plan.shortest(), plan.longest(), random), end);
            ongoing.forEach(Fault.Ongoing::end);
            String lasted = String.format(Locale.ROOT, " %.1f s", (System.nanoTime() - began) / 1e9);
            ongoing.forEach(one -> begun.add(one.description() + lasted));
            // Sometimes long enough for a leader, sometimes not.
            pause(between(Duration.ZERO, plan.longest(), random), end);
        }
        if (last != null) {
            begun.add(outlast(last, subject, clients, random) + " to the end");
        }
        History history = clients.stop();
        clients.healAndCheck();
        offences.addAll(clients.offences());
        offences.addAll(Judge.offences(subject, leaders, history));
        return new Outcome(seed, begun, history, leaders.terms(), offences);
    }

    /** Returns the description of the fault. */
    private String outlast(Sickness sickness, Subject subject, Clients clients, SplittableRandom random) {
        // The earlier faults may have left a member that does not vote yet.
        var unused = clients.stop();
        subject.recover();
        clients.start(plan.clients(), plan.callsPerSecond(), random.split());
        Sickness.Case sick = sickness.begin(random);
        clients.checkServiceWithout(sick.victim(), "while " + sick.fault().description());
        sick.fault().end();
        return sick.fault().description();
    }

    private static Duration between(Duration shortest, Duration longest, SplittableRandom random) {
        return shortest.plusNanos(random.nextLong(longest.minus(shortest).toNanos() + 1));
    }

    private static void pause(Duration duration, long atMostUntil) {
        long end = Math.min(System.nanoTime() + duration.toNanos(), atMostUntil);
        while (System.nanoTime() - end < 0) {
            LockSupport.parkNanos(end - System.nanoTime());
        }
    }
}
