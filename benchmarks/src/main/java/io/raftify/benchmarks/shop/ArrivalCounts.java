package io.raftify.benchmarks.shop;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;

/**
 * What became of the calls that were due in one period.
 *
 * @param successesBySecond by the second in which they were answered; without those answered after the period
 * @param unsent the calls that were never made, because the callers had fallen behind
 */
record ArrivalCounts(List<Long> successesBySecond, long succeeded, long refused, long unknown, long unsent)
        implements Serializable {

    static final int WINDOW_SECONDS = 5;

    /** Adds the calls of another member in the same period. */
    ArrivalCounts plus(ArrivalCounts other) {
        List<Long> sums = new ArrayList<>();
        for (int second = 0; second < seconds(); second++) {
            sums.add(successesBySecond.get(second) + other.successesBySecond.get(second));
        }
        return new ArrivalCounts(
                sums,
                succeeded + other.succeeded,
                refused + other.refused,
                unknown + other.unknown,
                unsent + other.unsent);
    }

    long sent() {
        return succeeded + refused + unknown;
    }

    double offeredRate() {
        return (double) sent() / seconds();
    }

    double successRate() {
        return rate(0, seconds());
    }

    /** The lowest rate of successes in {@link #WINDOW_SECONDS} consecutive seconds. */
    double worstRate() {
        double worst = rate(0, WINDOW_SECONDS);
        for (int from = 1; from + WINDOW_SECONDS <= seconds(); from++) {
            worst = Math.min(worst, rate(from, from + WINDOW_SECONDS));
        }
        return worst;
    }

    private double rate(int from, int to) {
        return successesBySecond.subList(from, to).stream()
                .mapToLong(Long::longValue)
                .average()
                .orElseThrow();
    }

    private int seconds() {
        return successesBySecond.size();
    }
}
