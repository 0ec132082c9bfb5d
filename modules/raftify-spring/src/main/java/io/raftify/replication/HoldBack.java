package io.raftify.replication;

import io.raftify.node.RaftNodeListener;
import io.raftify.replication.admission.CommandAdmission;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether a command can be called during a deployment. A new command or version can as soon as a majority of the voters has it.
 * The following stricter rules apply while a member cannot stand by: it runs preview 5 or earlier, or has {@code
 * raftify.deployment.standby=false}.
 *
 * <p>Keeps a new command out of the log until every member is known to run a build of the application that can apply it. It
 * spares users a member that parks; it is not what keeps members alike: a member that goes back to an older build just after
 * it was asked parks at the entry, and never skips it.
 *
 * <p>Members announce what their builds have. One that is down is judged by what it last announced. One that has not been
 * heard of since this member started holds back what was never applied before.
 *
 * <p>A command that takes other arguments in another build, though both call it the same version, is held back on either
 * side, also if it was applied before: members would misread each other's entries. So is a call with a time zone or currency
 * that another member's Java runtime does not know, and a command that may use the order of a collection that another member sorts differently.
 *
 * <p>Thread-safe.
 */
public final class HoldBack implements RaftNodeListener {

    private final CommandAdmission admission;

    HoldBack(CommandAdmission admission) {
        this.admission = admission;
    }

    @Override
    public void announced(String nodeId) {
        admission.announced(nodeId);
    }

    /** Why calls of the command are refused on this member now, naming the members that lack it; null if they are not. */
    public @Nullable String reason(ReplicatedMethod method) {
        return admission.reason(method);
    }
}
