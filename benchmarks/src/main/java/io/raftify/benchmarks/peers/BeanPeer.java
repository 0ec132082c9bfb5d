package io.raftify.benchmarks.peers;

import io.raftify.benchmarks.contender.Measurement;
import io.raftify.benchmarks.harness.Baseline;
import io.raftify.benchmarks.harness.BeanCluster;
import io.raftify.benchmarks.harness.Callers;
import io.raftify.benchmarks.harness.HostProcess;
import io.raftify.benchmarks.harness.Settings;
import io.raftify.benchmarks.harness.Timing;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** {@link Counters} on three members. Callers run in the leader's process. */
final class BeanPeer implements Peer {

    private final BeanCluster cluster;
    private final int keys;

    /** @param baseline a built checkout whose raftify modules replace those of this build */
    BeanPeer(String name, @Nullable Baseline baseline, Settings settings) {
        // PostgreSQL's 256 processes can starve the idle members for seconds, and a new leader would have to warm up
        // again.
        cluster = new BeanCluster(
                name,
                Counters.class,
                HostProcess.starterClassPath(baseline),
                settings,
                "--raftify.election.timeout=10s",
                "--raftify.election.heartbeat-interval=100ms");
        keys = settings.etcdEntries();
    }

    @Override
    public String name() {
        return cluster.name();
    }

    @Override
    public void start() throws Exception {
        int count = keys;
        cluster.start(3);
        cluster.leader().run(host -> host.inBatches(0, count, host.bean(Counters.class)::fill));
    }

    @Override
    public List<Job> jobs() {
        return Job.commonAnd(Job.WRITE_BESIDE_QUERY, Job.LEASE_READ, Job.LOCAL_READ);
    }

    @Override
    public Measurement run(Job job, Duration time) throws Exception {
        int count = keys;
        return cluster.profile(
                job.name(), () -> cluster.leader().call(host -> load(host.bean(Counters.class), job, count, time)));
    }

    private static Measurement load(Counters counters, Job job, int keys, Duration time) throws InterruptedException {
        if (job == Job.LEASE_READ || job == Job.LOCAL_READ) {
            // A fraction of the time suffices for calls of microseconds.
            return Callers.onRandomKeys(
                    1, keys, time.dividedBy(4), job == Job.LEASE_READ ? counters::getByLease : counters::getLocally);
        }
        Callers reports = Callers.start(job == Job.WRITE_BESIDE_QUERY ? 1 : 0, counters::report);
        Measurement result = job.run(keys, time, counters::add, counters::addLater, counters::get);
        Timing.requireEqual(
                "The number of failed reports",
                0,
                reports.stopAfter(Duration.ZERO).failures());
        return result;
    }

    @Override
    public long total() throws Exception {
        return cluster.leader().call(host -> host.bean(Counters.class).total());
    }

    @Override
    public Duration cpu() {
        return cluster.cpu();
    }

    @Override
    public void close() throws IOException {
        cluster.close();
    }
}
