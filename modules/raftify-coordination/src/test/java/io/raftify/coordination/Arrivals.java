package io.raftify.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.OverloadedException;
import io.raftify.node.ProposalRejectedException;
import io.raftify.test.RaftCluster;
import io.raftify.test.RaftClusterNode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Calls that arrive whether or not earlier ones were answered, and their outcomes. One thread at a time uses an instance. */
@NullMarked
final class Arrivals {

    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final AtomicLong IDS = new AtomicLong();

    record Ended(
            long id, long begunAt, long endedAt, @Nullable Throwable failure) {}

    private final List<Workshop> callers;
    private final BiFunction<Workshop, Long, CompletableFuture<?>> method;
    private final List<CompletableFuture<Ended>> calls = new ArrayList<>();

    /** The callers take turns. The method gets an id that no other call has. */
    Arrivals(List<Workshop> callers, BiFunction<Workshop, Long, CompletableFuture<?>> method) {
        this.callers = callers;
        this.method = method;
    }

    static List<Workshop> onAllMembers(RaftCluster cluster) {
        return cluster.nodes().stream().map(node -> node.bean(Workshop.class)).toList();
    }

    static List<Workshop> onFollowers(RaftCluster cluster) {
        RaftClusterNode leader = cluster.leader();
        return cluster.nodes().stream()
                .filter(node -> !node.equals(leader))
                .map(node -> node.bean(Workshop.class))
                .toList();
    }

    Arrivals atOnce(int count) {
        for (int i = 0; i < count; i++) {
            call();
        }
        return this;
    }

    Arrivals atRate(int perSecond, int seconds) {
        long start = System.nanoTime();
        for (int i = 1; i <= perSecond * seconds; i++) {
            call();
            pauseUntil(start + i * SECOND / perSecond);
        }
        return this;
    }

    CompletableFuture<Arrivals> inBackground(int perSecond, int seconds) {
        return CompletableFuture.supplyAsync(() -> atRate(perSecond, seconds), task -> new Thread(task).start());
    }

    private static void pauseUntil(long end) {
        for (long left = end - System.nanoTime(); left > 0; left = end - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
    }

    private void call() {
        long id = IDS.incrementAndGet();
        long begunAt = System.nanoTime();
        calls.add(method.apply(callers.get(calls.size() % callers.size()), id).handle((result, thrown) -> {
            Throwable failure = thrown instanceof CompletionException ? thrown.getCause() : thrown;
            return new Ended(id, begunAt, System.nanoTime(), failure);
        }));
    }

    /** Waits for all calls, and returns them in the order in which they began. */
    List<Ended> ended() {
        return calls.stream().map(CompletableFuture::join).toList();
    }

    List<Long> idsThatFailedWith(Class<? extends Throwable> type) {
        return ended().stream()
                .filter(call -> type.isInstance(call.failure()))
                .map(Ended::id)
                .toList();
    }

    /** Counts the calls by their outcome. */
    Map<String, Integer> outcomes() {
        Map<String, Integer> counts = new TreeMap<>();
        for (Ended call : ended()) {
            Throwable failure = call.failure();
            counts.merge(failure == null ? "success" : failure.getClass().getSimpleName(), 1, Integer::sum);
        }
        return counts;
    }

    void assertAllSucceed() {
        for (Ended call : ended()) {
            if (call.failure() != null) {
                throw new AssertionError("Not all calls succeeded: " + outcomes(), call.failure());
            }
        }
    }

    /** The time of each success, in the order in which the calls began. */
    List<Long> successTimes() {
        return ended().stream()
                .filter(call -> call.failure() == null)
                .map(Ended::endedAt)
                .toList();
    }

    /** Some calls are refused, fewer than 1% are unknown, and every period of 5 s has successes. */
    void assertExcessIsRefused() {
        List<Ended> all = ended();
        List<Long> successes = successTimes();
        List<Long> periods = new ArrayList<>();
        long lastBegin = all.get(all.size() - 1).begunAt();
        for (long start = all.get(0).begunAt(); lastBegin - start >= 5 * SECOND; start += SECOND) {
            long from = start;
            periods.add(successes.stream()
                    .filter(time -> time - from >= 0 && time - from < 5 * SECOND)
                    .count());
        }
        String summary = outcomes() + ", successes in 5 s: " + periods;
        System.out.println(summary);

        assertThat(idsThatFailedWith(OverloadedException.class)).as(summary).isNotEmpty();
        assertThat(idsThatFailedWith(OutcomeUnknownException.class).size())
                .as(summary)
                .isLessThan(all.size() / 100);
        assertThat(periods).as(summary).isNotEmpty().doesNotContain(0L);
    }

    /** Each success is in the state once, and no call is there whose caller was told "not applied". */
    void assertOutcomesMatch(List<Long> state) {
        Set<Long> applied = new HashSet<>(state);
        assertThat(applied.size()).as("distinct commands").isEqualTo(state.size());
        for (Ended call : ended()) {
            if (call.failure() == null) {
                assertThat(applied.contains(call.id())).as("%s ran", call).isTrue();
            } else if (!(call.failure() instanceof OutcomeUnknownException)) {
                assertThat(call.failure()).isInstanceOf(ProposalRejectedException.class);
                assertThat(applied.contains(call.id())).as("%s ran", call).isFalse();
            }
        }
    }

    void assertAppliedInOrder(List<Long> state) {
        List<Long> ids = ended().stream().map(Ended::id).toList();
        assertThat(state.stream().filter(new HashSet<>(ids)::contains).toList()).isEqualTo(ids);
    }
}
