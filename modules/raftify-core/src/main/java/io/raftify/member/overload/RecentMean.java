package io.raftify.member.overload;

import org.jspecify.annotations.NullMarked;

/** The weighted mean of the values in the last period that had any, and in the period before it. Not thread-safe. */
@NullMarked
final class RecentMean {

    private double mean;
    private long period;
    private double sum;
    private double weight;
    private double previousSum;
    private double previousWeight;

    /** @param initial the mean until the first value is added */
    RecentMean(double initial) {
        this.mean = initial;
    }

    double get() {
        return mean;
    }

    /** Adds values with this sum and this positive weight. Periods are numbered consecutively. */
    void add(long currentPeriod, double addedSum, double addedWeight) {
        if (currentPeriod != period) {
            boolean follows = currentPeriod == period + 1;
            previousSum = follows ? sum : 0;
            previousWeight = follows ? weight : 0;
            sum = 0;
            weight = 0;
            period = currentPeriod;
        }
        sum += addedSum;
        weight += addedWeight;
        mean = (previousSum + sum) / (previousWeight + weight);
    }

    /** Keeps the mean, but gives the values so far no more influence than values with this sum have. */
    void discountTo(double largestSum) {
        if (previousSum + sum > largestSum) {
            double factor = largestSum / (previousSum + sum);
            previousSum *= factor;
            previousWeight *= factor;
            sum *= factor;
            weight *= factor;
        }
    }
}
