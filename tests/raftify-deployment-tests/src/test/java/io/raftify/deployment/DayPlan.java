package io.raftify.deployment;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/**
 * What a seed does on a busy day. Every plan has each kind of fault, and one rollout. Of two consecutive seeds, one changes a result.
 *
 * @param history the number of commands before the day begins, which a member replays after a kill
 * @param edit what the rollout deploys
 * @param rolloutAfter the number of faults before the rollout
 */
record DayPlan(int history, List<Fault> faults, Edit edit, int rolloutAfter) {

    private static final List<Integer> HISTORIES = List.of(6_000, 25_000, 60_000);
    private static final int FURTHER_FAULTS = 2;
    private static final int MOST_FAULTS_AFTER_ROLLOUT = 2;

    enum Kind {
        KILL,
        PAUSE,
        GRACEFUL_RESTART,
        TRANSFER
    }

    /**
     * One fault.
     *
     * @param victim 0 for the leader, and 1 or 2 for a follower. A transfer always begins at the leader
     * @param millis how long the victim stays paused or down
     * @param overlaps whether the next fault may come while the victim's JVM still starts
     * @param restMillis the time until the next fault
     */
    record Fault(Kind kind, int victim, int millis, boolean overlaps, int restMillis) {}

    static DayPlan of(long seed) {
        Random random = Round.faults(seed);
        List<Kind> kinds = new ArrayList<>(List.of(Kind.values()));
        for (int i = 0; i < FURTHER_FAULTS; i++) {
            kinds.add(kinds.get(random.nextInt(Kind.values().length)));
        }
        Collections.shuffle(kinds, random);
        // The first kill leaves a member far behind, which the other faults then meet.
        List<Fault> faults = new ArrayList<>(List.of(draw(Kind.KILL, random)));
        kinds.forEach(kind -> faults.add(draw(kind, random)));
        return new DayPlan(
                HISTORIES.get(Math.floorMod(seed, HISTORIES.size())),
                faults,
                seed % 2 == 0 ? Edit.FEE : Edit.REFACTORING,
                faults.size() - random.nextInt(MOST_FAULTS_AFTER_ROLLOUT + 1));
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
