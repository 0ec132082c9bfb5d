package io.raftify.replication.agreement.simulation;

import io.raftify.replication.agreement.Entry;
import io.raftify.replication.agreement.Event;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Raft, reduced to its guarantees. There is one log, of which each member stores a prefix. An entry is committed once a quorum stores
 * it, and an election loses the entries that the winner lacks. A deposed leader can go on appending until it notices, without effect.
 */
final class Raft {

    private final Cluster cluster;
    private final List<Logged> log = new ArrayList<>();
    private int commit;
    private long term;
    private @Nullable Member leader;

    /** The members on one side of the partition, as bits. */
    private int side;

    Raft(Cluster cluster, int voters) {
        this.cluster = cluster;
        log.add(Logged.origin(voters));
    }

    Logged get(int index) {
        return log.get(index);
    }

    Logged last() {
        return log.get(log.size() - 1);
    }

    Logged committed() {
        return log.get(commit);
    }

    @Nullable Member leader() {
        return leader;
    }

    boolean isLeader(Member member) {
        return member.equals(leader);
    }

    boolean isVoter(Member member) {
        return member.isIn(committed().voters());
    }

    int voterCount() {
        return Integer.bitCount(committed().voters());
    }

    boolean isChangingVoters() {
        return committed().voters() != last().voters();
    }

    void partition(int members) {
        side = members;
    }

    boolean connects(Member one, Member other) {
        return one.isUp() && other.isUp() && one.isIn(side) == other.isIn(side);
    }

    boolean reachesQuorum(Member member) {
        int reached = 0;
        for (Member other : cluster.members()) {
            reached |= connects(member, other) ? other.bit() : 0;
        }
        return isQuorum(reached, committed().voters());
    }

    static boolean isQuorum(int members, int voters) {
        return 2 * Integer.bitCount(members & voters) > Integer.bitCount(voters);
    }

    /** The index that a linearizable query on that member must wait for; -1 if no leader can tell it now. */
    int readIndex(Member member) {
        boolean known = leader != null && connects(leader, member) && reachesQuorum(leader);
        return known && committed().entry().term() == term ? commit : -1;
    }

    boolean elect(Member candidate) {
        int votes = 0;
        for (Member voter : cluster.members()) {
            votes |= connects(candidate, voter) && voter.logEnd <= candidate.logEnd ? voter.bit() : 0;
        }
        if (!isVoter(candidate)
                || !candidate.sickness().canLead()
                || candidate.logEnd < commit
                || !isQuorum(votes, committed().voters())) {
            return false;
        }
        if (log.size() > candidate.logEnd + 1) {
            cluster.count(Reached.ENTRIES_LOST);
            log.subList(candidate.logEnd + 1, log.size()).clear();
        }
        term++;
        leader = candidate;
        for (Member member : cluster.members()) {
            member.logEnd = Math.min(member.logEnd, candidate.logEnd);
            if (connects(candidate, member)) {
                member.depose();
            }
        }
        cluster.checker().elected(candidate);
        append(candidate, new Entry.Blank(), null, last().voters());
        candidate.lead(term);
        return true;
    }

    /** The member has stopped, or has stepped down. */
    void lose(Member member) {
        if (isLeader(member)) {
            leader = null;
        }
    }

    void append(Member author, Entry.Content content, @Nullable Call call, int voters) {
        if (isLeader(author)) {
            Entry entry = new Entry(log.size(), term, content, author.rules().note());
            log.add(cluster.checker().appending(author, last(), entry, call, voters));
            author.logEnd = log.size() - 1;
            cluster.trace(author, "appends", entry);
        }
    }

    /** Sends at most that many entries to a member, or the leader's snapshot if those entries are gone, and then the commit index. */
    void replicate(Member member, int entries) {
        Member source = leader;
        if (source == null || !connects(source, member)) {
            return;
        }
        if (!member.equals(source)) {
            member.depose();
            if (member.logEnd < source.logStart) {
                cluster.count(Reached.SNAPSHOT_INSTALLED);
                member.install(source.snapshot());
            }
            member.logEnd = Math.min(source.logEnd, member.logEnd + entries);
        }
        advanceCommit();
        source.committed = commit;
        member.committed = Math.max(member.committed, Math.min(commit, member.logEnd));
        if (!isVoter(source)) {
            cluster.count(Reached.LEADER_REMOVED);
            leader = null;
            source.depose();
        }
    }

    private void advanceCommit() {
        for (int index = log.size() - 1; index > commit && get(index).entry().term() == term; index--) {
            int stores = 0;
            for (Member member : cluster.members()) {
                stores |= member.logEnd >= index ? member.bit() : 0;
            }
            if (isQuorum(stores, committed().voters())
                    && isQuorum(stores, get(index).voters())) {
                while (commit < index) {
                    commit++;
                    cluster.checker().committed(get(commit - 1), get(commit));
                }
                return;
            }
        }
    }

    Event.Voters votersAt(int index) {
        List<String> names = new ArrayList<>();
        for (Member member : cluster.members()) {
            if (member.isIn(get(index).voters())) {
                names.add(member.name());
            }
        }
        return new Event.Voters(names);
    }
}
