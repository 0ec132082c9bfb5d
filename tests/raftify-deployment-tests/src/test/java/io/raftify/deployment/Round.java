package io.raftify.deployment;

import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * What a seed deploys. Any six consecutive seeds have every visible edit and every twist.
 *
 * @param visible one of the edits, which callers can notice
 * @param third what a third build adds to the edits
 * @param inRollback whether an incident happens in the rollback, and not in the deployment
 * @param victim the position of an incident's victim in the order of the rollout
 */
record Round(Edit visible, Set<Edit> edits, Edit third, Twist twist, boolean inRollback, int victim) {

    static final List<Edit> VISIBLE =
            List.of(Edit.LIMIT, Edit.FEE, Edit.RESULT, Edit.SILENT_HEAP, Edit.SILENT_STORED, Edit.SETTING);

    private static final List<Edit> DEPLOYED =
            List.copyOf(EnumSet.complementOf(EnumSet.of(Edit.COSTLY, Edit.REFACTORING)));

    /** The position of the member that keeps the previous build longest. */
    static final int LAST = 2;

    /** The first two are incidents, which interrupt the step that gives a build the majority. */
    enum Twist {
        /** A member returns with the build that it did not have. */
        OTHER_BUILD,
        /** A member dies together with its disk. */
        LOST_MEMBER,
        /** A third build is rolled out while one member still runs the first. */
        THIRD_BUILD
    }

    static Round of(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        Edit visible = VISIBLE.get(Math.floorMod(seed, VISIBLE.size()));
        Set<Edit> edits = EnumSet.of(visible);
        // Any other edit would make another build by itself.
        for (int more = visible == Edit.SETTING ? 0 : random.nextInt(4); more > 0; more--) {
            edits.add(DEPLOYED.get(random.nextInt(DEPLOYED.size())));
        }
        // A setting counts as another build only after all members have run the same code.
        List<Edit> unused = VISIBLE.stream()
                .filter(edit -> edit != Edit.SETTING && !edits.contains(edit))
                .toList();
        // The offset grows after every six seeds, so that each visible edit meets each twist.
        long turn = seed + Math.floorDiv(seed - 1, VISIBLE.size());
        return new Round(
                visible,
                edits,
                unused.get(random.nextInt(unused.size())),
                List.of(Twist.values()).get(Math.floorMod(turn, Twist.values().length)),
                turn % 2 == 0,
                random.nextBoolean() ? LAST : random.nextInt(3));
    }

    /** The source of the faults and their order. The first values of {@link Random} are alike for consecutive seeds. */
    static Random faults(long seed) {
        return new Random(new SplittableRandom(seed).split().nextLong());
    }

    Set<Edit> editsOfThirdBuild() {
        Set<Edit> all = EnumSet.of(third);
        all.addAll(edits);
        return all;
    }
}
