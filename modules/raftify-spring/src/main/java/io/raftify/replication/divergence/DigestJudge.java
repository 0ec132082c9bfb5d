package io.raftify.replication.divergence;

import io.raftify.node.NodeStatus;
import io.raftify.node.PeerStatus;
import io.raftify.node.RaftNode;
import io.raftify.replication.divergence.Verification.Standing;
import io.raftify.replication.wire.Checkpoint;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/** Decides whose state counts after one entry, from the digests, the builds and who has answered the callers. Changes nothing. */
final class DigestJudge {

    private final RaftNode member;
    private final PeerVersions versions;
    private final Answers answers;
    private final LeaderRepair repair;
    private final BiPredicate<RaftNode, String> sameBuild;

    DigestJudge(
            RaftNode member,
            PeerVersions versions,
            Answers answers,
            LeaderRepair repair,
            BiPredicate<RaftNode, String> sameBuild) {
        this.member = member;
        this.versions = versions;
        this.answers = answers;
        this.repair = repair;
        this.sameBuild = sameBuild;
    }

    /**
     * All members vote on the fields they share. If they agree, those of this version vote on all of its fields.
     *
     * @param awaitsNoMore whether that verdict holds without the digests that are still to come
     */
    DigestVote vote(
            Map<String, Checkpoint> taken,
            Map<String, Standing> standings,
            NodeStatus status,
            Predicate<DigestVote> awaitsNoMore) {
        int voters = status.peers().size() + 1;
        DigestVote ofAll = DigestVote.of(taken, voters);
        if (!ofAll.agreed()) {
            Map<String, Long> verified = new TreeMap<>();
            standings.forEach((id, standing) -> verified.put(id, standing.verified()));
            boolean mixed = taken.keySet().stream().anyMatch(id -> runsOtherVersion(status.nodeId(), id));
            DigestVote byAnswers = ofAll.forAnswers(taken, verified, mixed);
            // A single follower may be the faulty one, which the digests that are still to come would show.
            boolean certain = !ofAll.undecided()
                    || awaitsNoMore.test(byAnswers)
                    || byAnswers.answered().stream().anyMatch(id -> id.equals(status.leaderId()));
            DigestVote vote = certain ? byAnswers : ofAll;
            if (!vote.undecided() || mixed) {
                return vote;
            }
            return repair.awaitsNobodyBut(taken.keySet(), status)
                    ? new DigestVote(new TreeSet<>(taken.keySet()), false, vote.fields())
                    : besideStandbys(vote, taken, verified, status);
        }
        Map<String, Checkpoint> alike = new TreeMap<>(taken);
        if (alike.values().stream().distinct().count() == 1) {
            return ofAll;
        }
        alike.keySet().removeIf(id -> runsOtherVersion(status.nodeId(), id));
        return DigestVote.of(alike, voters);
    }

    /** In a deployment, the deciding build may have too few members for a majority. The one that has answered the callers is then right. */
    private DigestVote besideStandbys(
            DigestVote open, Map<String, Checkpoint> taken, Map<String, Long> verified, NodeStatus status) {
        String leader = status.leaderId();
        Set<String> diverged = member.divergedPeers();
        List<String> unheard = status.peers().stream()
                .map(PeerStatus::nodeId)
                .filter(peer -> !taken.containsKey(peer) && !diverged.contains(peer))
                .toList();
        Checkpoint leaders = leader == null ? null : taken.get(leader);
        if (leaders == null || unheard.isEmpty() || !unheard.stream().allMatch(this::neverVotes)) {
            return open;
        }
        DigestVote byResults = open.forAnswers(taken, verified, true);
        boolean answeredHere = leaders.getIndex() > answers.lastFollowed();
        if (!byResults.undecided() || answeredHere != status.nodeId().equals(leader)) {
            return byResults;
        }
        Map<String, Long> leaderFirst = new TreeMap<>();
        taken.keySet().forEach(id -> leaderFirst.put(id, id.equals(leader) ? 1L : 0L));
        return open.forAnswers(taken, leaderFirst, true);
    }

    /** The members of the majority that have not compared the answers which an overruled member may have given. */
    static Set<String> awaitedResults(DigestVote vote, Map<String, Standing> standings, long index) {
        Set<String> unchecked = new HashSet<>();
        Standing certain = Standing.FULL.at(index);
        if (vote.answered().isEmpty() && vote.odd().stream().anyMatch(id -> certain.equals(standings.get(id)))) {
            standings.forEach((id, standing) -> {
                if (!vote.odd().contains(id) && standing.checked() < index) {
                    unchecked.add(id);
                }
            });
        }
        return unchecked;
    }

    /** A peer of another build stands by where it differs, so its digests say nothing about the members of this one. */
    boolean neverVotes(String peer) {
        return answers.rollout().isOn() && versions.otherBuild(peer) != 0;
    }

    boolean runsOtherVersion(String self, String id) {
        return !id.equals(self) && (!sameBuild.test(member, id) || versions.runsOtherCode(id));
    }

    /** The likely cause of a difference between these members, as a clause. */
    String cause(String self, Set<String> members) {
        List<String> others =
                members.stream().filter(id -> runsOtherVersion(self, id)).toList();
        return others.isEmpty()
                ? "the state was changed outside a command, a command is not deterministic or was edited without a new"
                        + " version or raftify.deployment.revision, or a class in the state got a field with an initializer"
                : Divergence.DIFFERENT_CODE + " (" + self + " differs from " + String.join(", ", others)
                        + "), and a command probably changed its behavior without a new version";
    }
}
