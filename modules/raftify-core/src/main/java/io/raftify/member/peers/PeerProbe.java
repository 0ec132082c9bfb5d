package io.raftify.member.peers;

import io.raftify.member.consensus.Consensus;
import io.raftify.member.wire.MemberReport;
import io.raftify.node.RaftNodeSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Checks with fresh reports whether peers keep up with this member, before it makes the cluster depend on them. Blocks. */
public final class PeerProbe {

    private static final Duration POLL = Duration.ofMillis(10);

    /** After the first few, so that a long catch-up is not flooded with requests. */
    private static final int POLLS_PER_REQUEST = 5;

    /**
     * The outcome of a probe.
     *
     * @param answered whether any peer answered at all
     */
    public record Result(List<String> passed, boolean answered) {}

    private final PeerWatch peers;
    private final Consensus consensus;
    private final LongSupplier applied;
    private final long polls;

    PeerProbe(RaftNodeSettings settings, PeerWatch peers, Consensus consensus, LongSupplier applied) {
        this.peers = peers;
        this.consensus = consensus;
        this.applied = applied;
        // In an idle cluster, a follower learns of the last commit from the next heartbeat.
        this.polls = Math.min(
                settings.electionTimeout().dividedBy(POLL),
                settings.heartbeatInterval().plusSeconds(1).dividedBy(POLL));
    }

    /** Why a member cannot lead however much it has applied, as a predicate; null if it can. */
    public static @Nullable String impediment(MemberReport report) {
        if (report.getRole() == MemberReport.ReportedRole.FAILED) {
            return "has failed";
        }
        if (!report.getParked().isEmpty()) {
            return "is parked";
        }
        return report.getDiskFull() ? "is short of disk space" : null;
    }

    public boolean isCaughtUp(String peer) throws InterruptedException {
        return !firstCaughtUp(List.of(peer)).passed().isEmpty();
    }

    /** Waits briefly for the first of the peers to apply what this member has applied now. One that is in a query comes last. */
    public Result firstCaughtUp(List<String> candidates) throws InterruptedException {
        long index = applied.getAsLong();
        Result result = probe(
                candidates,
                report -> impediment(report) == null
                        && !report.getReentering()
                        && !report.getNewcomer()
                        && report.getAppliedIndex() >= index,
                passed -> passed.size() == candidates.size() || !passed.stream().allMatch(this::isInQuery));
        Map<Boolean, List<String>> inQuery =
                result.passed().stream().collect(Collectors.partitioningBy(this::isInQuery));
        return new Result(
                Stream.of(false, true).map(inQuery::get).flatMap(List::stream).toList(), result.answered());
    }

    private boolean isInQuery(String peer) {
        MemberReport report = peers.report(peer);
        return report != null && report.getInQuery();
    }

    /** Waits briefly for enough of the peers to have in their logs what is committed now, and returns those that do. */
    public List<String> replicating(Collection<String> candidates, Predicate<List<String>> enough)
            throws InterruptedException {
        long index = consensus.state().commitIndex();
        // A former leader's log can reach that index with entries that were never committed.
        long term = consensus.termAt(index);
        return probe(
                        candidates,
                        report -> report.getRole() != MemberReport.ReportedRole.FAILED
                                && !report.getDiskFull()
                                && report.getLastIndex() >= index
                                && PeerReports.position(report).term() >= term,
                        enough)
                .passed();
    }

    /** Waits briefly for enough of the peers to answer a new query, and returns those that do. */
    public List<String> answering(Collection<String> candidates, Predicate<List<String>> enough)
            throws InterruptedException {
        return probe(candidates, report -> true, enough).passed();
    }

    /** Null if the peer does not answer in time. */
    public @Nullable MemberReport freshReport(String peer) throws InterruptedException {
        return probe(List.of(peer), report -> true, passed -> !passed.isEmpty()).answered() ? peers.report(peer) : null;
    }

    private Result probe(Collection<String> candidates, Predicate<MemberReport> test, Predicate<List<String>> enough)
            throws InterruptedException {
        Map<String, CompletableFuture<Boolean>> requests = new HashMap<>();
        candidates.forEach(peer -> requests.put(peer, peers.refresh(peer)));
        List<String> passed = new ArrayList<>();
        boolean answered = false;
        // Counts polls instead of time, so that a pause of this process is not held against the peers.
        for (long poll = 0; poll < polls && !enough.test(passed); poll++) {
            LockSupport.parkNanos(POLL.toNanos());
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            for (String peer : candidates) {
                CompletableFuture<Boolean> request = requests.get(peer);
                if (request == null || !request.isDone()) {
                    continue;
                }
                MemberReport report = request.join() ? peers.report(peer) : null;
                answered |= report != null;
                if (report != null && test.test(report)) {
                    passed.add(peer);
                    requests.remove(peer);
                } else if (poll < POLLS_PER_REQUEST || poll % POLLS_PER_REQUEST == 0) {
                    requests.put(peer, peers.refresh(peer));
                }
            }
        }
        return new Result(passed, answered);
    }
}
