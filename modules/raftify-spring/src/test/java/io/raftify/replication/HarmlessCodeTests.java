package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.advice;
import static io.raftify.replication.ReplicationTestSupport.context;
import static io.raftify.replication.ReplicationTestSupport.findings;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Code that uses something unsafe in a harmless way starts, and the mistakes next to it do not. */
@NullMarked
class HarmlessCodeTests {

    private static void assertStarts(Class<?> bean) {
        assertThat(findings(context(bean))).isEmpty();
        assertThat(advice(context(bean))).isEmpty();
    }

    // Powers

    static class Measure {
        @ReplicatedState
        double value;
    }

    static class Square extends Measure {
        private static final double AREA = Math.pow(1.1, 2);

        @ReplicatedCommand("measure")
        public void measure(double x, double y) {
            value = Math.sqrt(Math.pow(x, 2) + Math.pow(y, 2.0)) / AREA;
        }
    }

    static class Cube extends Measure {
        @ReplicatedCommand("measure")
        public void measure(double x) {
            value = Math.pow(x, 3);
        }
    }

    static class SquareOrRoot extends Measure {
        @ReplicatedCommand("measure")
        public void measure(double x, boolean square) {
            value = Math.pow(x, square ? 2 : 0.3);
        }
    }

    static class PowerOfTwo extends Measure {
        @ReplicatedCommand("measure")
        public void measure(double x) {
            value = Math.pow(2, x);
        }
    }

    static class ReferencedPower extends Measure {
        @ReplicatedCommand("measure")
        public void measure(List<Double> terms) {
            value = terms.stream().reduce(2.0, Math::pow);
        }
    }

    @Test
    void squareStarts() {
        assertStarts(Square.class);
    }

    @ParameterizedTest
    @ValueSource(classes = {Cube.class, SquareOrRoot.class, PowerOfTwo.class, ReferencedPower.class})
    void otherPowerIsRefused(Class<?> bean) {
        assertThat(findings(context(bean))).contains("[ARITHMETIC]");
    }
}
