package io.raftify.replication.divergence;

import io.raftify.node.NodeStatus;
import io.raftify.node.PeerStatus;
import io.raftify.node.RaftNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the leader serving when members of one build differ and its state has no majority. It disables the commands that are likely to
 * be the cause, and repairs the other members from its state once they have stopped. Used by the comparing thread.
 */
public final class LeaderRepair {

    private static final Logger log = LoggerFactory.getLogger(LeaderRepair.class);

    /** Each attempt writes a snapshot. The pause between them doubles, starting at one second. */
    private static final int MAX_ATTEMPTS = 8;

    /** Finds the likely cause of a difference. */
    @FunctionalInterface
    public interface Culprits {

        /**
         * Returns some of the commands that ran, or none if they cannot explain the difference.
         *
         * @param otherOutcome the commands whose outcome was the first to differ on some member
         * @param fields that differ, each as {@code bean.field}
         */
        Set<String> among(Set<String> ran, Set<String> otherOutcome, Set<String> fields);
    }

    private final RaftNode member;
    private final Answers answers;
    private final Verification verification;
    private final Culprits culprits;
    private final @Nullable Path directory;
    private final boolean enabled;

    /** The peers that this member has overruled. They will stop, even if their state agrees again later. */
    private final Set<String> owed = new HashSet<>();

    /** Those of them whose state still differs. */
    private final Set<String> differing = new HashSet<>();

    /** By diverged peer, the last command here when that became known. */
    private final Map<String, Long> stoppedAfter = new HashMap<>();

    /** The last entry after which a majority had this member's state. */
    private long confirmed;

    /** Digests up to this entry belong to a difference that was decided for this state. */
    private long settled;

    /** The entry after which the last decided difference was found. */
    private long decidedAt;

    /** The value of {@link Answers#lastFollowed()} at that decision. */
    private long followedAtDecision;

    private CompletableFuture<?> attempt = CompletableFuture.completedFuture(null);
    private volatile Predicate<String> standsBy = peer -> false;
    private int attempts;
    private long retryAt = System.nanoTime();

    /**
     * @param directory where the disabled commands are stored; null without a data directory
     * @param enabled whether this member takes part in such repairs
     */
    public LeaderRepair(
            RaftNode member,
            Answers answers,
            Verification verification,
            Culprits culprits,
            @Nullable Path directory,
            boolean enabled) {
        this.member = member;
        this.answers = answers;
        this.verification = verification;
        this.culprits = culprits;
        this.directory = directory;
        this.enabled = enabled;
    }

    /** @param standsBy whether a peer runs another build, and so copies this state without a repair */
    void start(long build, Predicate<String> standsBy) {
        this.standsBy = standsBy;
        answers.disabled().start(member, build, directory, enabled);
    }

    long settledThrough() {
        return settled;
    }

    /**
     * Ends this member's authority once another has answered commands. If no majority had this state by then, that member may have
     * answered from its own, so the digests are judged again.
     */
    void reconsider() {
        if (!owed.isEmpty() && answers.lastFollowed() != followedAtDecision) {
            owed.clear();
            differing.clear();
            settled = confirmed >= decidedAt ? settled : 0;
        }
    }

    /** These members, including this one, had the same state after that entry. */
    void agreed(long index, Set<String> members, NodeStatus status) {
        if (members.size() > (status.peers().size() + 1) / 2) {
            confirmed = Math.max(confirmed, index);
        }
        if (index >= decidedAt) {
            differing.removeAll(members);
        }
    }

    /** Whether all members but these have diverged earlier, so that no majority can form any more. */
    boolean awaitsNobodyBut(Set<String> heard, NodeStatus status) {
        Set<String> diverged = member.divergedPeers();
        return answers.disabled().allRepairFromLeader(status.peers())
                && status.peers().stream()
                        .map(PeerStatus::nodeId)
                        .allMatch(peer -> heard.contains(peer) || diverged.contains(peer));
    }

    /** Whether a difference from these peers was decided for this state before, and only their repair is left. */
    boolean isDecided(long index, Collection<String> peers) {
        if (peers.isEmpty() || !differing.containsAll(peers)) {
            return false;
        }
        settled = Math.max(settled, index);
        return true;
    }

    /**
     * Decides a difference for this member's state, if it has answered every command since the members last agreed and one of those
     * explains the difference. Otherwise a repair could take an answer back, or be needed again at once.
     */
    boolean decide(long index, DigestVote vote, Set<String> otherOutcome, NodeStatus status) {
        boolean answered = status.leading()
                && answers.leadsIn(status.term())
                && answers.lastFollowed() <= Math.max(confirmed, answers.lastInherited())
                && !verification.isUnverified();
        if (!answered || !allFollow(status)) {
            return false;
        }
        Set<String> ran = answers.ledAfter(Math.max(confirmed, settled));
        ran.removeIf(command -> answers.disabled().rejection(command) != null);
        Set<String> commands = culprits.among(ran, otherOutcome, vote.fields());
        if (commands.isEmpty()) {
            return false;
        }
        answers.disabled().disable(commands, vote.fields());
        settled = Math.max(settled, index);
        decidedAt = index;
        followedAtDecision = answers.lastFollowed();
        differing.addAll(vote.odd());
        differing.addAll(member.divergedPeers());
        differing.remove(status.nodeId());
        owed.addAll(differing);
        attempts = 0;
        retryAt = System.nanoTime();
        attempt = keepState();
        return true;
    }

    private boolean allFollow(NodeStatus status) {
        return answers.disabled()
                .allRepairFromLeader(status.peers().stream()
                        .filter(peer -> !standsBy.test(peer.nodeId()))
                        .toList());
    }

    /** A replay after a crash would not produce this state again. */
    private CompletableFuture<?> keepState() {
        return verification
                .appendBarrier()
                .thenCompose(applied -> member.snapshot())
                .whenComplete((index, failure) -> {
                    if (failure != null) {
                        log.debug("No snapshot of the state that counts yet; the repair writes one", failure);
                    }
                });
    }

    /**
     * Starts a repair if a peer waits for one. The member that decided does that while its decision holds. While commands are
     * disabled, so does any leader whose state a majority has had since the peer stopped.
     *
     * @param lastCommand the index of the last command in this member's state
     */
    void check(long lastCommand) {
        reconsider();
        if (owed.isEmpty() && answers.disabled().isEmpty()) {
            stoppedAfter.clear();
            return;
        }
        NodeStatus status = member.status();
        Set<String> diverged = member.divergedPeers();
        List<String> waiting = new ArrayList<>();
        for (PeerStatus peer : status.peers()) {
            String id = peer.nodeId();
            if (peer.connected() && diverged.contains(id)) {
                stoppedAfter.putIfAbsent(id, lastCommand);
                waiting.add(id);
            } else if (peer.connected() && stoppedAfter.remove(id) != null) {
                owed.remove(id);
                differing.remove(id);
            }
        }
        boolean confirmedSince = status.leading()
                && !answers.disabled().isEmpty()
                && waiting.stream().allMatch(id -> confirmed >= stoppedAfter.getOrDefault(id, Long.MAX_VALUE));
        boolean due = !waiting.isEmpty() && (confirmedSince || owed.containsAll(waiting)) && allFollow(status);
        if (due && attempt.isDone() && attempts < MAX_ATTEMPTS && System.nanoTime() - retryAt >= 0) {
            retryAt = System.nanoTime() + TimeUnit.SECONDS.toNanos(1L << attempts++);
            // The stopped members may still announce digests of any entry up to here.
            settled = Math.max(settled, status.lastIndex());
            attempt = repair(attempts == MAX_ATTEMPTS);
        }
    }

    private CompletableFuture<?> repair(boolean last) {
        // The empty entry follows every call of the disabled commands, so the snapshot includes them all.
        return verification
                .appendBarrier()
                .thenCompose(applied -> answers.repairPeers())
                .whenComplete((done, failure) -> {
                    if (failure != null) {
                        Throwable cause = failure.getCause() != null ? failure.getCause() : failure;
                        log.warn(
                                "Not every diverged member was repaired from this one. {} {}",
                                cause.getMessage(),
                                last ? "Run 'raftify trust' on this member." : "The repair is tried again.");
                    }
                });
    }
}
