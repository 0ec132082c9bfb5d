package io.raftify.replication.agreement.simulation;

import java.util.List;

/**
 * How a run begins and ends. All members begin with the first build.
 *
 * @param target the build that is deployed on all members at the end
 * @param hints whether the analysis calls some commands erratic
 * @param sickness of one member in the ending {@link Ending#STAY_SICK}. Without one, all disks are slow instead
 */
record Setup(
        int voters, int learners, List<Build> builds, Ending ending, int target, boolean hints, Sickness sickness) {

    Setup(int voters, int learners, List<Build> builds, Ending ending, int target, boolean hints) {
        this(voters, learners, builds, ending, target, hints, Sickness.NONE);
    }

    /** What happens when the faults have ended, before {@code target} is deployed. */
    enum Ending {
        /** Every member runs again, with the build that it had. */
        RECOVER,
        /** Then a harmless edit is deployed, and the last member of the old build is lost for good before the switch. */
        LOSE_LAST_MEMBER,
        /** All members are killed as they are, and return with one build. All builds compute the same. */
        RESTART_ALL,
        /** Every member runs again. Then the second build is deployed while time passes, as {@link Availability} describes. */
        STAY_SICK
    }

    /** Whether the outcomes have details that differ on every member, such as the timestamp of an exception. */
    boolean hasVaryingDetails() {
        return hints && (ending == Ending.LOSE_LAST_MEMBER || ending == Ending.RESTART_ALL);
    }

    int members() {
        return voters + learners;
    }
}
