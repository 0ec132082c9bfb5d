package io.raftify.deployment;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/**
 * What a seed does on a busy day. Every plan has each kind of fault, and one rollout. Of two consecutive seeds, one changes a result,
 * and its rollout overflows a difference.
 *
 * @param history the number of commands before the day begins, which a member replays after a kill
 * @param edit what the rollout deploys
 * @param rolloutAfter the number of faults before the rollout
 */
record DayPlan(int history, List<Fault> faults, Edit edit, int rolloutAfter) {

    private static final List<Integer> HISTORIES = List.of(6_000, 25_000, 60_000);
    private static final int FURTHER_FAULTS = 2;
    private static final int MOST_FAULTS_AFTER_ROLLOUT = 2;

    private static final List<Kind> OF_PROCESSES = List.of(Kind.KILL, Kind.PAUSE, Kind.GRACEFUL_RESTART, Kind.TRANSFER);

    /** These faults come last. They cause snapshots or let members catch up, so a later kill leaves no member far behind. */
    private static final List<Kind> WITH_BURSTS = List.of(Kind.LONG_QUERY, Kind.SLOW_FOLLOWER, Kind.CUT_LEADER);

    enum Kind {
        KILL,
        PAUSE,
        GRACEFUL_RESTART,
        TRANSFER,
        /** Cuts the link between the leader and a follower. With victim 0, it cuts the link between the followers. */
        CUT_LINK,
        /** A follower runs a query, while more large commands arrive than its volume holds. */
        LONG_QUERY,
        /** A follower is slow, while large commands arrive. With victim 0, both followers are slow. */
        SLOW_FOLLOWER,
        /** The leader is cut off during a burst, while a follower is far behind. Then its successor crashes. */
        CUT_LEADER
    }

    /**
     * One fault.
     *
     * @param victim 0 for the leader, and 1 or 2 for a follower. A transfer always begins at the leader
     * @param millis how long the victim stays paused, down or cut off
     * @param overlaps whether the next fault may come while the victim's JVM still starts
     * @param restMillis the time until the next fault
     */
    record Fault(Kind kind, int victim, int millis, boolean overlaps, int restMillis) {}

    static DayPlan of(long seed) {
        Random random = Round.faults(seed);
        List<Kind> kinds = new ArrayList<>(OF_PROCESSES);
        for (int i = 0; i < FURTHER_FAULTS; i++) {
            kinds.add(OF_PROCESSES.get(random.nextInt(OF_PROCESSES.size())));
        }
        Collections.shuffle(kinds, random);
        // The first kill leaves a member far behind, which the other faults then meet.
        List<Fault> faults = new ArrayList<>(List.of(draw(Kind.KILL, random)));
        kinds.forEach(kind -> faults.add(draw(kind, random)));
        int beforeRollout = faults.size() - random.nextInt(MOST_FAULTS_AFTER_ROLLOUT + 1);
        faults.add(1 + random.nextInt(beforeRollout), draw(Kind.CUT_LINK, random));
        List<Kind> last = new ArrayList<>(WITH_BURSTS);
        last.add(Kind.values()[random.nextInt(Kind.values().length)]);
        Collections.shuffle(last, random);
        last.forEach(kind -> faults.add(draw(kind, random)));
        return new DayPlan(
                HISTORIES.get(Math.floorMod(seed, HISTORIES.size())),
                faults,
                seed % 2 == 0 ? Edit.FEE : Edit.REFACTORING,
                beforeRollout + 1);
    }

    private static Fault draw(Kind kind, Random random) {
        return new Fault(
                kind,
                random.nextBoolean() ? 0 : 1 + random.nextInt(2),
                500 + random.nextInt(4_000),
                random.nextInt(5) == 0,
                500 + random.nextInt(7_000));
    }
}
