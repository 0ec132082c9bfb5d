package io.raftify.replication.agreement.simulation;

import java.util.List;

/**
 * How a run begins and ends. All members begin with the first build.
 *
 * @param target the build that is deployed on all members at the end
 * @param hints whether the analysis calls some commands erratic
 */
record Setup(int voters, int learners, List<Build> builds, Ending ending, int target, boolean hints) {

    /** What happens when the faults have ended, before {@code target} is deployed. */
    enum Ending {
        /** Every member runs again, with the build that it had. */
        RECOVER,
        /** Then a harmless edit is deployed, and the last member of the old build is lost for good before the switch. */
        LOSE_LAST_MEMBER
    }

    int members() {
        return voters + learners;
    }
}
