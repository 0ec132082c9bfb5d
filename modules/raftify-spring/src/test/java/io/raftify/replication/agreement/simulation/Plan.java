package io.raftify.replication.agreement.simulation;

import io.raftify.replication.agreement.simulation.Step.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Draws the setup and the steps of one run. Each run gets its own mixture of steps, and leaves out most kinds of fault. Rare sequences
 * of a few kinds are then far more likely than under one mixture of everything.
 */
final class Plan {

    private static final int[] VOTERS = {1, 2, 3, 3, 3, 3, 3, 4, 5, 5};

    private static final List<Kind> STARTS = List.of(Kind.START, Kind.REDEPLOY, Kind.RESTART, Kind.RESTART_ALL);

    private static final List<Sickness> SICKNESSES = List.of(Sickness.values());

    private final SplittableRandom random;
    private final Setup setup;
    private final List<Kind> mixture = new ArrayList<>();
    private final List<Call> calls = new ArrayList<>();
    private final int length;
    private final int builds;

    /** The member that the previous step has started, or -1. */
    private int started = -1;

    Plan(long seed) {
        random = new SplittableRandom(seed);
        boolean harmless = oneIn(5);
        boolean orderly = oneIn(6);
        boolean oneBuild = !harmless && !orderly && oneIn(4);
        boolean drops = !harmless && oneIn(3);
        builds = oneBuild ? 1 : 2 + random.nextInt(2);
        setup = new Setup(
                VOTERS[random.nextInt(VOTERS.length)],
                oneIn(2) ? 0 : 1 + random.nextInt(2),
                List.of(new Build(1, 1, Build.ALL_FIELDS, false), build(2, harmless, drops), build(3, harmless, drops)),
                ending(harmless, drops),
                oneIn(4) ? random.nextInt(builds) : -1,
                oneIn(3),
                SICKNESSES.get(random.nextInt(SICKNESSES.size())));
        length = 20 + random.nextInt(180);

        mix(5 + random.nextInt(60), Kind.ROUND);
        mix(1 + random.nextInt(12), Kind.COMMAND);
        mix(random.nextInt(12), Kind.REPLICATE, Kind.APPLY, Kind.APPLY, Kind.HEAR);
        mix(random.nextInt(4), Kind.NOTE, Kind.HASH, Kind.WRITE, Kind.COPY, Kind.ANNOUNCE, Kind.HAND_OVER);
        mix(1 + random.nextInt(8), Kind.QUERY);
        mix(6, Kind.START);
        sometimes(2, Kind.RETRY, Kind.SNAPSHOT, Kind.COMPACT, Kind.COMPARE, Kind.TIME_OUT, Kind.REDEPLOY);
        sometimes(2, Kind.CHECKPOINT, Kind.TRY_AGAIN);
        sometimes(4, Kind.STOP, Kind.TRANSFER, Kind.PROMOTE, Kind.DEMOTE, Kind.REMOVE);
        if (orderly) {
            mix(4, Kind.REDEPLOY);
            sometimes(2, Kind.REMOVE, Kind.PROMOTE);
        } else {
            sometimes(2, Kind.CRASH, Kind.RESTART, Kind.RESTART, Kind.ELECT);
            sometimes(4, Kind.RESTART_ALL, Kind.LOSE_DISK, Kind.PARTITION, Kind.FAIL_COPY, Kind.FAIL_WRITE);
            sometimes(8, Kind.FAIL_COMMAND, Kind.STOP_ALL);
            sometimes(40, Kind.TRUST);
        }
        calls.add(Call.VOID);
        for (Call call : List.of(Call.PLAIN, Call.PLAIN, Call.RESULT, Call.READ)) {
            if (oneIn(2)) {
                calls.add(call);
            }
        }
        if (drops) {
            calls.addAll(List.of(Call.FIRST_FIELD, Call.SECOND_FIELD));
        }
        if (oneBuild && oneIn(4)) {
            mix(random.nextInt(3), Kind.COMPARE);
            calls.add(Call.VARYING_RESULT);
        } else if (oneBuild || (!orderly && !harmless && oneIn(drops ? 3 : 6))) {
            mix(1 + random.nextInt(5), Kind.COMPARE);
            if (oneIn(2)) {
                mix(1 + random.nextInt(3), Kind.TAMPER);
            } else {
                mix(1 + random.nextInt(4), Kind.CHANGE_INPUT);
                calls.add(oneIn(2) ? Call.INPUT_VOID : Call.INPUT_RESULT);
            }
        }
    }

    private Setup.Ending ending(boolean harmless, boolean drops) {
        if (!drops && builds > 1 && oneIn(16)) {
            return Setup.Ending.STAY_SICK;
        }
        if (harmless) {
            return oneIn(2) ? Setup.Ending.LOSE_LAST_MEMBER : Setup.Ending.RESTART_ALL;
        }
        return Setup.Ending.RECOVER;
    }

    private Build build(int id, boolean harmless, boolean drops) {
        int rule = harmless || oneIn(3) ? 1 : id;
        return drops ? new Build(id, rule, random.nextInt(4), oneIn(5)) : new Build(id, rule, Build.ALL_FIELDS, false);
    }

    private boolean oneIn(int chances) {
        return random.nextInt(chances) == 0;
    }

    private void mix(int weight, Kind... kinds) {
        for (int i = 0; i < weight; i++) {
            mixture.addAll(List.of(kinds));
        }
    }

    private void sometimes(int chances, Kind... kinds) {
        for (Kind kind : kinds) {
            mix(oneIn(chances) ? 1 + random.nextInt(4) : 0, kind);
        }
    }

    Setup setup() {
        return setup;
    }

    int length() {
        return length;
    }

    /** Draws the next step. It looks at the cluster only to aim at the leader more often than chance would. */
    Step next(Cluster cluster) {
        // A bean that changes its state while the application starts is a common mistake.
        Step step = started >= 0 && mixture.contains(Kind.TAMPER) && oneIn(2)
                ? new Step(Kind.TAMPER, started, 1)
                : draw(cluster);
        started = STARTS.contains(step.kind()) ? step.member() : -1;
        return step;
    }

    private Step draw(Cluster cluster) {
        Kind kind = mixture.get(random.nextInt(mixture.size()));
        Member leader = cluster.raft().leader();
        int members = setup.members();
        int member = leader != null && oneIn(5) ? leader.number() : random.nextInt(members);
        int argument = switch (kind) {
            case ROUND -> roundArgument();
            case COMMAND -> call();
            case REPLICATE, APPLY -> 1 + random.nextInt(4);
            case HEAR -> random.nextInt(members * (oneIn(2) ? 1 : Member.REPORTS_IN_FLIGHT));
            case RETRY -> random.nextInt(4);
            case START, REDEPLOY, RESTART, RESTART_ALL -> random.nextInt(builds);
            case CRASH -> oneIn(4) ? 1 : 0;
            case PARTITION -> oneIn(2) ? 0 : random.nextInt(1 << members);
            case CHANGE_INPUT -> random.nextInt(3);
            case TAMPER -> 1 + random.nextInt(2);
            default -> 0;
        };
        return new Step(kind, member, argument);
    }

    /** The lower seven bits are the members that take part, and the bits above them name the command, if there is one. */
    private int roundArgument() {
        int active = oneIn(3) ? Cluster.EVERYONE & ~(1 << random.nextInt(setup.members())) : Cluster.EVERYONE;
        return oneIn(2) ? active : active | ((call() + 1) << 7);
    }

    private int call() {
        return calls.get(random.nextInt(calls.size())).number();
    }
}
