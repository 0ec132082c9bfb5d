package io.raftify.member.calls;

import io.raftify.member.apply.ApplyParts;
import io.raftify.member.common.MemberContext;
import io.raftify.member.common.MemberThreads;
import io.raftify.member.consensus.Consensus;
import io.raftify.member.peers.PeerParts;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;

/**
 * The parts that serve commands and reads.
 *
 * @param asking asks the engine for read indexes, which blocks while the engine stores a term
 */
public record CallParts(
        ExecutorService asking,
        LostMajority lostMajority,
        Pending pending,
        Reads reads,
        FormatUpgrade format,
        Calls commands,
        Proposals proposals) {

    public static CallParts create(
            MemberContext context, Consensus consensus, ApplyParts apply, PeerParts peers, int formatLimit) {
        String self = context.self();
        ExecutorService asking = MemberThreads.lane(self + "-reads");
        LostMajority lostMajority = new LostMajority(self, context.settings().noMajorityTimeout());
        Pending pending = new Pending(context.clock());
        Reads reads = new Reads(context, consensus, apply, asking, lostMajority, pending);
        FormatUpgrade format =
                new FormatUpgrade(self, formatLimit, apply.applier().state(), peers);
        Calls.Leader own = new ProposalQueue(new LogAdmission(self, consensus, apply, peers.time(), format));
        Calls commands = new Calls(
                context, apply.applier()::seenIndex, peers.time()::proposalMillis, own, lostMajority, pending);
        ElectionProbe election =
                new ElectionProbe(peers.watch(), context.settings().electionTimeout());
        Proposals proposals = new Proposals(commands, reads.rounds(), election, consensus, asking, pending);
        return new CallParts(asking, lostMajority, pending, reads, format, commands, proposals);
    }

    /** See {@link FormatUpgrade#upgrade}. */
    public CompletableFuture<Boolean> upgradeFormat(Duration timeout) {
        return format.upgrade(commands, reads, timeout);
    }
}
