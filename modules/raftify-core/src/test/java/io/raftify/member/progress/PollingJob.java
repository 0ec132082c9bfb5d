package io.raftify.member.progress;

import io.raftify.member.progress.ModelCluster.Member;
import io.raftify.member.progress.Observation.Hold;
import java.util.ArrayList;
import java.util.List;

/** Work that follows the leader. Each leader starts it at its next poll, until one run has finished. Times are in milliseconds. */
final class PollingJob implements Runnable {

    /** The members that have started the work, in that order. */
    final List<Member> runners = new ArrayList<>();

    private final ModelCluster cluster;
    private final Hold work;
    private final long duration;
    private final long pollEvery;
    private long pollAt;

    PollingJob(ModelCluster cluster, Hold work, long duration, long pollEvery) {
        this.cluster = cluster;
        this.work = work;
        this.duration = duration;
        this.pollEvery = pollEvery;
    }

    /** To be called after each tick of the cluster. */
    @Override
    public void run() {
        if (cluster.now < pollAt) {
            return;
        }
        pollAt = cluster.now + pollEvery;
        Member leader = cluster.leader;
        boolean due = runners.stream().allMatch(Member::isWorking);
        if (due && leader != null && !leader.isWorking()) {
            runners.add(leader);
            leader.begin(work, duration);
        }
    }
}
