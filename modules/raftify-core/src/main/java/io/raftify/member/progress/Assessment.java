package io.raftify.member.progress;

import io.raftify.member.wire.Pulse;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * What {@link ProgressRule} concludes from one observation.
 *
 * @param pulse what this member tells its peers
 * @param serves false if this member cannot serve while another one can
 * @param declines whether it refuses to stand for election
 * @param declinesTransfer whether it refuses a leadership that is handed to it
 * @param step what it does now as the leader
 * @param beginsTrial whether it now runs a {@link Trial}, and reports the result to the rule
 * @param leader the leader according to the pulses; null if no peer leads
 * @param late whether this member is behind with its work, so that its apply thread may not announce that leader soon
 * @param furtherPeersStand whether some peers have applied more than this member, and all of those stand still
 * @param stalled what each stalled member waits for, including this one, by node id
 */
record Assessment(
        Pulse pulse,
        boolean serves,
        boolean declines,
        boolean declinesTransfer,
        Step step,
        boolean beginsTrial,
        @Nullable Leader leader,
        boolean late,
        boolean furtherPeersStand,
        SortedMap<String, Pulse.Obstacle> stalled) {

    /** A peer that says that it leads. */
    record Leader(long term, String nodeId) {}
}
