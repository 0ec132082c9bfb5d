package io.raftify.member.progress;

import com.google.protobuf.ByteString;
import io.raftify.member.apply.ApplyParts;
import io.raftify.member.apply.BacklogRoom;
import io.raftify.member.calls.CallParts;
import io.raftify.member.consensus.Consensus;
import io.raftify.member.peers.PeerParts;
import io.raftify.member.progress.Observation.Comparison;
import io.raftify.member.progress.Observation.Fitness;
import io.raftify.member.progress.Observation.Hold;
import io.raftify.member.progress.Observation.Indexes;
import io.raftify.node.Role;
import io.raftify.seam.Referee;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Observes the parts of a member. It waits for no disk, log output or lock that those can hold up.
 *
 * @param capturesBackup whether the member is capturing its state for a scheduled backup
 * @param caughtUp whether the member has caught up with a leader since its start
 */
record Observer(
        Consensus consensus,
        ApplyParts apply,
        BacklogRoom backlog,
        PeerParts peers,
        CallParts calls,
        BooleanSupplier capturesBackup,
        BooleanSupplier caughtUp) {

    /** @param leaderAnswers see {@link ProgressRule#leaderAnswers} */
    Observation observe(long followedTerm, Set<String> arrived, ByteString leaderAnswers, QueryHolds queries) {
        // The role comes between two readings of the term, so that it belongs to that term.
        long term = consensus.storedTerm();
        boolean leads = consensus.role() == Role.LEADER && consensus.storedTerm() == term;
        // The answers come before the indexes, because they leave out what an applied note covers.
        ByteString answers = leads ? ByteString.copyFrom(referee().answers()) : ByteString.EMPTY;
        // The fitness comes after the indexes, so that it covers all entries that they count as applied.
        Indexes indexes = indexes();
        return new Observation(
                term,
                leads,
                followedTerm,
                peers.members().now().voters(),
                fitness(),
                indexes,
                calls.intake().demand().count(),
                calls.readDemand().count(),
                answers,
                new Comparison(leaderAnswers, referee().compareWith(leaderAnswers.toByteArray())),
                leads && pausesOnPurpose(term),
                capturesBackup.getAsBoolean() ? Hold.BACKUP_CAPTURE : queries.hold(),
                queries.isInDeposingQuery(),
                arrived);
    }

    /** The referee ends a pause between two entries. If it is stuck there, the pause has no end. */
    private boolean pausesOnPurpose(long term) {
        return referee().refusal(term) != null && !apply.applier().isWorking();
    }

    private Referee referee() {
        return apply.applier().referee();
    }

    private Indexes indexes() {
        Consensus.State engine = consensus.peek();
        long delivered = apply.deliveredIndex(engine);
        long applied = apply.stateIndex(engine);
        return new Indexes(
                engine.lastIndex(),
                apply.storedIndex(consensus),
                consensus.latestCommitIndex(),
                delivered,
                applied,
                consensus.isInstalling(),
                backlog.isHeldBack());
    }

    private Fitness fitness() {
        if (peers.identity().reentering()
                || peers.identity().isRemoved()
                || apply.room().refusal() != null) {
            return Fitness.NONE;
        }
        boolean leads = apply.parking().parked() == null
                && apply.applier().divergence() == null
                && apply.applier().checkpoints().refusal() == null
                && referee().mayTakeOver();
        if (!caughtUp.getAsBoolean()) {
            return leads ? Fitness.STARTING_TO_LEAD : Fitness.STARTING;
        }
        return leads ? Fitness.LEADS : Fitness.VOTES;
    }
}
