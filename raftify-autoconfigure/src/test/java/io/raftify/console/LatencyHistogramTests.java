package io.raftify.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class LatencyHistogramTests {

    private final LatencyHistogram histogram = new LatencyHistogram();

    @Test
    void percentilesAreCloseAtEveryScale() {
        for (long unit = 1; unit < Long.MAX_VALUE / 1_000; unit *= 3) {
            for (int i = 1; i <= 100; i++) {
                histogram.record(i * unit);
            }
            LatencyHistogram.Summary summary = histogram.drain(2);
            assertThat(summary.perSecond()).isEqualTo(50);
            assertThat(summary.p50()).isCloseTo(50f * unit / 1e6f, withinPercentage(7));
            assertThat(summary.p99()).isCloseTo(99f * unit / 1e6f, withinPercentage(7));
        }
    }

    @Test
    void idlePeriodHasNoLatency() {
        histogram.record(0);
        histogram.record(Long.MAX_VALUE);

        assertThat(histogram.drain(1).perSecond()).isEqualTo(2);
        assertThat(histogram.drain(1).p99()).isNull();
    }
}
