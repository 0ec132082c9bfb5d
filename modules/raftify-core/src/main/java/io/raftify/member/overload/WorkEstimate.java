package io.raftify.member.overload;

import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/**
 * The work of one kind of command. Only a run corrects it, so it also records when a command that it keeps out deserves another run. All
 * times are in nanoseconds. Not thread-safe.
 */
@NullMarked
final class WorkEstimate {

    private static final int RECENT_RUNS = 8;

    /** After this many late runs in a row, the command counts as slow. */
    private static final int LATE_RUNS_OF_A_SLOW_COMMAND = 2;

    /** A slow command gets its next chance after this multiple of its estimate. */
    private static final int PAUSE_OF_A_SLOW_COMMAND = 10;

    private final RecentMean runs;
    private final long[] recentRuns = new long[RECENT_RUNS];
    private int nextRun;
    private boolean guessed;
    private int lateRuns;
    private long lastLateRunAt;

    /** Whether a call was refused, and none has entered the log since. */
    private boolean shutOut;

    private long shutOutSince;

    WorkEstimate(long initial) {
        runs = new RecentMean((double) initial);
        Arrays.fill(recentRuns, initial);
    }

    /** For a command that has never run. */
    static WorkEstimate guess(long work) {
        WorkEstimate estimate = new WorkEstimate(work);
        estimate.guessed = true;
        return estimate;
    }

    /** @param late whether this run was so long that its caller has left meanwhile */
    void add(long period, long work, boolean late, long now) {
        guessed = false;
        runs.add(period, (double) work, 1);
        recentRuns[nextRun] = work;
        nextRun = (nextRun + 1) % RECENT_RUNS;
        if (late) {
            lateRuns = Math.min(lateRuns + 1, LATE_RUNS_OF_A_SLOW_COMMAND);
            lastLateRunAt = now;
        } else {
            lateRuns = 0;
        }
    }

    boolean isGuess() {
        return guessed;
    }

    double mean() {
        return runs.get();
    }

    /** A few slow runs can multiply the mean, but they leave this unchanged. */
    double fastest() {
        double fastest = mean();
        for (long run : recentRuns) {
            fastest = Math.min(fastest, (double) run);
        }
        return fastest;
    }

    /** Keeps the mean, but gives the runs so far no more influence than this much work has. */
    void discountTo(long work) {
        runs.discountTo((double) work);
    }

    void callRefused(long now) {
        if (!shutOut) {
            shutOut = true;
            shutOutSince = now;
        }
    }

    void callPassed() {
        shutOut = false;
    }

    /** Whether all calls have been refused for longer than the estimate. */
    boolean isOverdue(long now) {
        return shutOut && (double) (now - shutOutSince) > mean();
    }

    /** Whether recent runs have proved that the command is slow. */
    boolean isProvedSlow(long now) {
        return lateRuns == LATE_RUNS_OF_A_SLOW_COMMAND
                && (double) (now - lastLateRunAt) < PAUSE_OF_A_SLOW_COMMAND * mean();
    }
}
