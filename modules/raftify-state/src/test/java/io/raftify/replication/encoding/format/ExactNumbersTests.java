package io.raftify.replication.encoding.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.replication.encoding.UnfitValueException;
import io.raftify.replication.encoding.change.Conversions;
import java.math.BigDecimal;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.core.ResolvableType;
import tools.jackson.databind.exc.MismatchedInputException;

class ExactNumbersTests {

    private static final CborFormat STATE = new CborFormat().forState();

    record Exact(BigDecimal amount) {}

    record Rounded(double amount) {}

    static Stream<Arguments> lossy() {
        return Stream.of(
                Arguments.of(1234567.89, float.class),
                Arguments.of(1e300, Float.class),
                Arguments.of((1L << 53) + 1, double.class),
                Arguments.of((1L << 60) + 4, double.class),
                Arguments.of(200, byte.class),
                Arguments.of(new Exact(new BigDecimal("12345678901234567.89")), Rounded.class),
                Arguments.of(new double[] {1, 1234567.89}, float[].class),
                Arguments.of(new long[] {(1L << 53) + 1}, double[].class));
    }

    @ParameterizedTest
    @MethodSource("lossy")
    void typeChangeThatAltersAStoredNumberIsRejected(Object stored, Class<?> type) {
        assertThatThrownBy(() -> convert(stored, type))
                .isInstanceOfAny(UnfitValueException.class, MismatchedInputException.class);
    }

    static Stream<Arguments> lossless() {
        return Stream.of(
                Arguments.of(0.1f, 0.1f),
                Arguments.of(0.1f, (double) 0.1f),
                Arguments.of(1.5, 1.5f),
                Arguments.of(Double.NaN, Float.NaN),
                Arguments.of(7L, 7.0),
                Arguments.of(-100, (byte) -100),
                Arguments.of(new Exact(new BigDecimal("19.90")), new Rounded(19.9)),
                Arguments.of(Map.of(), new Rounded(0)),
                Arguments.of(new float[] {0.1f}, new float[] {0.1f}),
                Arguments.of(new double[] {0.1}, new double[] {0.1}));
    }

    @ParameterizedTest
    @MethodSource("lossless")
    void numberThatFitsIsRead(Object stored, Object expected) {
        assertThat(convert(stored, expected.getClass())).isEqualTo(expected);
    }

    private static @Nullable Object convert(Object stored, Class<?> type) {
        return new Conversions(STATE)
                .to(ResolvableType.forClass(type))
                .read(STATE.mapper().writeValueAsBytes(stored));
    }
}
