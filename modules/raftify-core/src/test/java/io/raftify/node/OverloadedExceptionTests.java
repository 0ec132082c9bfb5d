package io.raftify.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class OverloadedExceptionTests {

    static Stream<Named<OverloadedException>> refusals() throws IOException, ClassNotFoundException {
        return Stream.of(
                Named.of("from the constructor", new OverloadedException("too late")),
                Named.of("from withoutStackTrace", OverloadedException.withoutStackTrace("too late")),
                Named.of("deserialized", copyOf(OverloadedException.withoutStackTrace("too late"))));
    }

    @Test
    void cheapRefusalHasOneFrameThatDoesNotDependOnItsCaller() {
        assertThat(OverloadedException.withoutStackTrace("too late").getStackTrace())
                .extracting(OverloadedExceptionTests::nameOf)
                .containsExactly("io.raftify.node.OverloadedException.withoutStackTrace");
    }

    @Test
    void constructorRecordsTheFullTraceOfItsCaller() {
        StackTraceElement[] trace = new OverloadedException("too late").getStackTrace();

        assertThat(trace).hasSameSizeAs(new Throwable().getStackTrace());
        assertThat(trace[0].getMethodName()).isEqualTo("constructorRecordsTheFullTraceOfItsCaller");
    }

    @ParameterizedTest
    @MethodSource("refusals")
    void acceptsACause(OverloadedException refusal) {
        IllegalStateException cause = new IllegalStateException("the queue is full");

        refusal.initCause(cause);

        assertThat(refusal).hasMessage("too late").cause().isSameAs(cause);
    }

    @ParameterizedTest
    @MethodSource("refusals")
    void acceptsAnotherStackTrace(OverloadedException refusal) {
        StackTraceElement frame = new StackTraceElement("com.example.Shop", "order", "Shop.java", 12);

        refusal.setStackTrace(new StackTraceElement[] {frame});

        assertThat(refusal.getStackTrace()).containsExactly(frame);
        assertThat(OverloadedException.withoutStackTrace("another").getStackTrace())
                .doesNotContain(frame);
    }

    @ParameterizedTest
    @MethodSource("refusals")
    void fillsInTheStackTraceOnRequest(OverloadedException refusal) {
        assertThat(refusal.fillInStackTrace()).isSameAs(refusal);

        assertThat(refusal.getStackTrace()).hasSameSizeAs(new Throwable().getStackTrace());
        assertThat(refusal.getStackTrace()[0].getMethodName()).isEqualTo("fillsInTheStackTraceOnRequest");
    }

    private static String nameOf(StackTraceElement frame) {
        return frame.getClassName() + "." + frame.getMethodName();
    }

    private static OverloadedException copyOf(OverloadedException refusal) throws IOException, ClassNotFoundException {
        ByteArrayOutputStream stream = new ByteArrayOutputStream();
        try (ObjectOutputStream output = new ObjectOutputStream(stream)) {
            output.writeObject(refusal);
        }
        try (ObjectInputStream input = new ObjectInputStream(new ByteArrayInputStream(stream.toByteArray()))) {
            return (OverloadedException) input.readObject();
        }
    }
}
