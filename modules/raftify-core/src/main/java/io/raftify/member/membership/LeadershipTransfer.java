package io.raftify.member.membership;

import io.raftify.member.common.MemberThreads;
import io.raftify.member.consensus.Consensus;
import io.raftify.member.peers.PeerProbe;
import io.raftify.member.peers.PeerWatch;
import io.raftify.member.wire.MemberReport;
import io.raftify.node.Role;
import io.raftify.seam.HandOverReferee;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Hands leadership over: on request, and whenever this member should not have it. */
public final class LeadershipTransfer implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(LeadershipTransfer.class);

    private static final long LOOK_EVERY_MILLIS = 5;
    private static final long REPORT_MILLIS = 250;

    private final String self;
    private final Consensus consensus;
    private final PeerWatch peers;
    private final PeerProbe probe;
    private final Duration patience;
    private final HandOverReferee referee;
    private final Predicate<String> stalled;
    private final ExecutorService unasked;
    private final ReentrantLock oneAtATime = new ReentrantLock();

    LeadershipTransfer(
            String self,
            Consensus consensus,
            PeerWatch peers,
            PeerProbe probe,
            HandOverReferee referee,
            Predicate<String> stalled,
            Duration electionTimeout) {
        this.referee = referee;
        this.stalled = stalled;
        this.self = self;
        this.consensus = consensus;
        this.peers = peers;
        this.probe = probe;
        this.patience = electionTimeout.multipliedBy(2);
        this.unasked = MemberThreads.pool(self + "-transfer", 1, 1);
    }

    /**
     * Tries once, if this member leads; not while a try is under way. Does not block.
     *
     * @param state what this member is, to go on after "member n1 is …"
     */
    public void leadNoMore(String state) {
        leadNoMore(null, state);
    }

    /** @param to the only one to be asked; null means anybody */
    void leadNoMore(@Nullable String to, String state) {
        if (consensus.role() != Role.LEADER) {
            return;
        }
        try {
            unasked.execute(() -> {
                if (!handOver(to, patience)) {
                    log.debug("Member {} is {} and leads: nobody else can take over yet", self, state);
                }
            });
        } catch (RejectedExecutionException busyOrClosing) {
            log.trace("Member {} is handing over already", self, busyOrClosing);
        }
    }

    /**
     * Asks only peers that have applied the log. Which one is left to this member and not to the
     * engine, since the engine may choose one that is down, and would find that out only after an election timeout.
     * Commands in flight go to the next leader.
     *
     * @return whether this member does not lead any more
     */
    public boolean handOver(Duration timeout) {
        return handOver(null, timeout);
    }

    /** @param to the only one to be asked; null means anybody */
    public boolean handOver(@Nullable String to, Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        try {
            if (!oneAtATime.tryLock(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
                return false;
            }
            try {
                return transfer(to == null ? successors(deadline) : List.of(to), deadline);
            } finally {
                oneAtATime.unlock();
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Commands continue while this waits for a peer to catch up. */
    private List<String> successors(long deadline) throws InterruptedException {
        do {
            List<String> candidates = ableToDecide(
                    peers.successors().stream().filter(stalled.negate()).toList());
            if (candidates.isEmpty() || consensus.role() != Role.LEADER) {
                break;
            }
            PeerProbe.Result result = probe.firstCaughtUp(candidates);
            if (!result.answered()) {
                // Reports can take longer than a probe, as on a slow link.
                return candidates.stream().filter(this::reportedNoBacklog).toList();
            }
            if (!result.passed().isEmpty()) {
                return result.passed();
            }
        } while (System.nanoTime() - deadline < 0);
        return List.of();
    }

    /** Prefers the candidates that can take commands at once, and leaves out those that would only hand the leadership back. */
    private List<String> ableToDecide(List<String> candidates) {
        if (referee.build() == 0) {
            return candidates;
        }
        // The last report of a member that has just restarted is too old to count, or names its previous build.
        peers.refreshAll()
                .completeOnTimeout(null, REPORT_MILLIS, TimeUnit.MILLISECONDS)
                .join();
        List<String> able = candidates.stream()
                .filter(peer -> referee.objectionToLeader(peer) == null)
                .toList();
        List<String> ready = able.stream().filter(referee::mayTransferTo).toList();
        return ready.isEmpty() ? able : ready;
    }

    private boolean reportedNoBacklog(String peer) {
        MemberReport report = peers.report(peer);
        return report != null && peers.isHeard(peer) && report.getAppliedIndex() >= report.getCommitIndex();
    }

    private boolean transfer(List<String> successors, long deadline) throws InterruptedException {
        for (String peer : successors) {
            if (consensus.role() != Role.LEADER) {
                break;
            }
            String refusal = consensus.transferTo(peer);
            if (refusal != null) {
                log.warn("Member {} could not hand over leadership to {}: {}", self, peer, refusal);
            }
            // Until it has succeeded, or the engine has abandoned it.
            while (consensus.role() == Role.TRANSFERRING) {
                if (System.nanoTime() - deadline >= 0) {
                    return false;
                }
                TimeUnit.MILLISECONDS.sleep(LOOK_EVERY_MILLIS);
            }
        }
        return consensus.role() != Role.LEADER;
    }

    @Override
    public void close() {
        unasked.shutdownNow();
    }
}
