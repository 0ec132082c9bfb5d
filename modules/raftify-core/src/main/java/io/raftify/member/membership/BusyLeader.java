package io.raftify.member.membership;

import io.raftify.member.consensus.Consensus;
import io.raftify.node.Role;
import java.util.function.BooleanSupplier;

/**
 * Passes leadership on if this member has won an election during a long query, which every command would wait for. It cannot avoid
 * winning if it has the longest log. A member that was handed the leadership keeps it.
 */
public final class BusyLeader {

    private final Consensus consensus;
    private final LeadershipTransfer transfer;
    private final BooleanSupplier busy;

    /** The last term in which this member has been free to apply commands as the leader. */
    private long settledTerm;

    BusyLeader(Consensus consensus, LeadershipTransfer transfer, BooleanSupplier busy) {
        this.consensus = consensus;
        this.transfer = transfer;
        this.busy = busy;
    }

    /** Call several times a second. May block briefly. */
    public synchronized void check() {
        long term = consensus.storedTerm();
        if (term == settledTerm || consensus.role() != Role.LEADER) {
            return;
        }
        if (!consensus.wasHandedOver(term) && busy.getAsBoolean()) {
            transfer.leadNoMore("in a long query");
        } else {
            settledTerm = term;
        }
    }
}
