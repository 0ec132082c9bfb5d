package io.raftify.member.progress;

import com.google.protobuf.ByteString;
import io.raftify.member.calls.Demand;
import io.raftify.seam.StallReferee.Verdict;
import java.util.Set;

/**
 * What a member sees of itself at one moment.
 *
 * @param term the term on its disk
 * @param leads whether it leads in that term, and has not stepped aside
 * @param followedTerm the last term whose leader its apply thread has announced
 * @param answers the evidence of all that it has answered, if it leads
 * @param paused whether it refuses commands on purpose, as during a switch to another build
 * @param inDeposingQuery whether it is still in a query because of which it has stepped aside
 * @param arrived the peers from which any call has arrived since the previous observation
 */
record Observation(
        long term,
        boolean leads,
        long followedTerm,
        Set<String> voters,
        Fitness fitness,
        Indexes indexes,
        Demand.Count commands,
        Demand.Count reads,
        ByteString answers,
        Comparison comparison,
        boolean paused,
        Hold hold,
        boolean inDeposingQuery,
        Set<String> arrived) {

    /** What the member could do for the cluster, if it is not stalled. */
    enum Fitness {
        /** It rejoins, was removed or is short of disk space, and reports that elsewhere. */
        NONE,
        /** It votes, but has not caught up since its start, and so is not ready anyway. */
        STARTING,
        /** The same, but it would take commands as the leader once it had applied the log. */
        STARTING_TO_LEAD,
        VOTES,
        /** It would also take commands as the leader. */
        LEADS
    }

    /** The work of the application for which the member's next command waits. */
    enum Hold {
        NONE,
        QUERY,
        /** A query of an effect or of a frequent job, which the next leader would soon start too. */
        QUERY_THAT_FOLLOWS,
        /** See {@link io.raftify.seam.StallReferee.BlockingQuery#precedesToken}. */
        QUERY_BEFORE_TOKEN,
        /** The member captures its state for a scheduled backup. */
        BACKUP_CAPTURE;

        boolean isQuery() {
            return this == QUERY || this == QUERY_THAT_FOLLOWS || this == QUERY_BEFORE_TOKEN;
        }
    }

    /** How the member's results compare with those answers of its leader. */
    record Comparison(ByteString answers, Verdict verdict) {}

    /**
     * Where the member is in the log.
     *
     * @param last the last entry that it has received or appended
     * @param stored the last entry on its disk
     * @param delivered the last entry that its apply thread has applied or passed over
     * @param applied the last entry in its state
     * @param installing whether it downloads or loads a snapshot
     * @param heldBack whether it refuses further commands, to keep its disk space for a snapshot
     */
    record Indexes(
            long last,
            long stored,
            long committed,
            long delivered,
            long applied,
            boolean installing,
            boolean heldBack) {}
}
