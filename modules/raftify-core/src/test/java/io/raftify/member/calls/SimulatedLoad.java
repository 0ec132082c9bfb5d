package io.raftify.member.calls;

import static io.raftify.member.calls.SimulatedLeader.LEADER;
import static io.raftify.member.calls.SimulatedLeader.MILLI;
import static io.raftify.member.calls.SimulatedLeader.SECOND;
import static io.raftify.member.calls.SimulatedLeader.TIMER;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.member.calls.SimulatedLeader.Call;
import io.raftify.member.consensus.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntToLongFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Senders that call a {@link SimulatedLeader} side by side. Each method starts one, and returns the list that its calls will fill. */
@NullMarked
final class SimulatedLoad {

    static final long TIMEOUT = 5 * SECOND;

    /** The timers that a leader proposes at once. */
    private static final int OPEN_TIMERS = 256;

    private final SimulatedLeader leader;
    private long lastArrival;

    SimulatedLoad(SimulatedLeader leader) {
        this.leader = leader;
    }

    /** Calls arrive whether or not earlier ones were answered. */
    List<Call> atRate(double perSecond, int seconds, Supplier<Call> call) {
        List<Call> calls = new ArrayList<>();
        for (int i = 0; i < perSecond * seconds; i++) {
            leader.after((long) (i / perSecond * SECOND), () -> calls.add(call.get()));
        }
        lastArrival = Math.max(lastArrival, leader.now + seconds * SECOND);
        return calls;
    }

    /** Commands of 10 ms with the default timeout, at that multiple of the capacity. */
    List<Call> flood(String sender, double load, int seconds) {
        return atRate(100 * load, seconds, () -> leader.call(sender, "flood", 10 * MILLI, TIMEOUT));
    }

    /** Each thread waits for an outcome or a timeout, pauses, and calls again. */
    List<Call> threads(int count, long pause, int seconds, Supplier<Call> call) {
        return inTurn(count, pause, seconds, () -> {
            Call next = call.get();
            leader.after(next.deadline - leader.now, () -> next.then.run());
            return next;
        });
    }

    /** One thread, which finds out the outcome of each call before it pauses and calls again. */
    List<Call> consumer(long pause, int seconds, Supplier<Call> call) {
        return inTurn(1, pause, seconds, call);
    }

    private List<Call> inTurn(int threads, long pause, int seconds, Supplier<Call> call) {
        List<Call> calls = new ArrayList<>();
        long end = leader.now + seconds * SECOND;
        for (int i = 0; i < threads; i++) {
            callUntil(end, pause, call, calls);
        }
        lastArrival = Math.max(lastArrival, end);
        return calls;
    }

    private void callUntil(long end, long pause, Supplier<Call> next, List<Call> calls) {
        if (leader.now < end) {
            Call call = next.get();
            calls.add(call);
            call.then = () -> {
                call.then = () -> {};
                leader.after(pause, () -> callUntil(end, pause, next, calls));
            };
        }
    }

    /** A member begins all rows now, and keeps as many open as its outbox allows. */
    List<Call> batch(String sender, int rows, IntToLongFunction workOfRow, long timeout) {
        List<Call> calls = new ArrayList<>();
        long deadline = leader.now + timeout;
        int window = sender.equals(LEADER) ? rows : Outbox.MAX_OPEN_CALLS;
        keepOpen(
                window,
                rows,
                calls,
                () -> leader.call(sender, "row", workOfRow.applyAsLong(calls.size()), deadline - leader.now));
        return calls;
    }

    /** These timers are due now. */
    List<Call> timers(int count, long work) {
        List<Call> calls = new ArrayList<>();
        keepOpen(OPEN_TIMERS, count, calls, () -> leader.call(TIMER, work, TIMEOUT));
        return calls;
    }

    private void keepOpen(int window, int total, List<Call> calls, Supplier<Call> next) {
        for (int i = 0; i < window && calls.size() < total; i++) {
            Call call = next.get();
            calls.add(call);
            call.then = () -> keepOpen(1, total, calls, next);
        }
    }

    /** Runs until all calls have ended, and checks that no refused command has run. */
    void finish() {
        leader.run(Math.max(0, lastArrival - leader.now));
        leader.runUntilIdle();
        assertThat(count(leader.calls, call -> call.applied != (call.outcome == Outcome.Kind.RESULT)))
                .as("wrong outcomes")
                .isZero();
    }

    static List<Call> begunFrom(long time, List<Call> calls) {
        return calls.stream().filter(call -> call.begunAt >= time).toList();
    }

    static long count(List<Call> calls, Predicate<Call> test) {
        return calls.stream().filter(test).count();
    }

    static double share(List<Call> calls, Predicate<Call> test) {
        assertThat(calls).isNotEmpty();
        return (double) count(calls, test) / calls.size();
    }

    static void assertAllSucceed(List<Call> calls) {
        assertThat(calls).isNotEmpty();
        assertThat(count(calls, Call::refused)).as("refused").isZero();
        assertThat(count(calls, Call::unknown)).as("unknown").isZero();
    }

    /** The share of that period that went to commands whose callers got their results. */
    static double usefulWork(List<Call> calls, long from, long to) {
        long work = calls.stream()
                .filter(call -> call.succeeded() && call.endedAt >= from && call.endedAt < to)
                .mapToLong(call -> call.work)
                .sum();
        return (double) work / (to - from);
    }
}
