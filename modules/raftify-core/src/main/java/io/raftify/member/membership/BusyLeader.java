package io.raftify.member.membership;

import io.raftify.member.consensus.Consensus;
import io.raftify.member.peers.Lag;
import io.raftify.member.progress.FurthestVoter;
import io.raftify.node.Role;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the leadership on if this member has won an election although every command would have to wait for it. It cannot avoid winning if
 * it has the longest log. There are two such cases: it is in a long query, or it is seconds behind another voter in applying the log.
 */
public final class BusyLeader {

    private static final Logger log = LoggerFactory.getLogger(BusyLeader.class);

    /**
     * What holds up this member's apply thread.
     *
     * @param inLongQuery whether a command would wait for a query
     * @param queryPrecedesToken whether a job runs a query before it asks for its token, which it would lose in a hand-over
     */
    public record Queries(BooleanSupplier inLongQuery, BooleanSupplier queryPrecedesToken) {}

    private final Consensus consensus;
    private final LeadershipTransfer transfer;
    private final Queries queries;
    private final Lag lag = new Lag(0);

    /** The last term in which no query holds this leader up, or in which it stays for such a query. */
    private long settledTerm;

    /** The last term whose first entry this member has applied as the leader. */
    private long begunTerm;

    private long announcedTerm;
    private boolean behind;

    BusyLeader(Consensus consensus, LeadershipTransfer transfer, Queries queries) {
        this.consensus = consensus;
        this.transfer = transfer;
        this.queries = queries;
    }

    /**
     * Call several times a second, also on a follower, so that the lag is known at its election. May block briefly.
     *
     * @param applied the last entry in this member's state. Commands also wait for the entries that it has only passed over
     */
    public synchronized void check(long applied, FurthestVoter others) {
        behind = !lag.catchesUp(applied, others.appliedIndex()) && (behind || lag.isLong());
        long term = consensus.storedTerm();
        if (consensus.role() == Role.LEADER) {
            checkQuery(term);
            checkReplay(term, applied, others);
        }
    }

    /** A member that was handed the leadership keeps it, because the query may have followed the leadership. */
    private void checkQuery(long term) {
        if (term == settledTerm) {
            return;
        }
        if (!consensus.wasHandedOver(term)
                && queries.inLongQuery().getAsBoolean()
                && !queries.queryPrecedesToken().getAsBoolean()) {
            transfer.leadNoMore("in a long query");
        } else {
            settledTerm = term;
        }
    }

    /** The better voter may start only after the election, so this check continues until the term's first entry is applied. */
    private void checkReplay(long term, long applied, FurthestVoter others) {
        if (term == begunTerm || consensus.termAt(applied) == term) {
            begunTerm = term;
            return;
        }
        String successor = others.successor();
        if (behind
                && successor != null
                && others.appliedIndex() > applied
                && !queries.inLongQuery().getAsBoolean()) {
            if (announcedTerm != term) {
                announcedTerm = term;
                log.info(
                        "This leader has applied the log up to entry {}, so it hands over to {}, which has reached entry {}",
                        applied,
                        successor,
                        others.appliedIndex());
            }
            transfer.leadNoMore(successor, "behind in applying the log");
        }
    }
}
