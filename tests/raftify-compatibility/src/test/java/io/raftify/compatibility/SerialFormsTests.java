package io.raftify.compatibility;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.node.OutcomeUnknownException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.Serializable;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** An object of the supported API that a release has written with {@code ObjectOutputStream} can be read by this version. */
@NullMarked
class SerialFormsTests {

    static Stream<Release> releases() {
        return Release.all().stream().filter(Release::hasSerialForms);
    }

    @ParameterizedTest
    @MethodSource("releases")
    void supportedClassesDeclareTheReleasedSerialVersions(Release release) throws Exception {
        Map<String, Long> released = SerialVersions.read(release.file(SerialVersions.FILE));

        assertThat(released).containsKey("io.raftify.node.RaftException");
        assertThat(SerialVersions.problems(released, supportedClasses())).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("releases")
    void objectsThatTheReleaseSerializedAreReadWhole(Release release) throws Exception {
        Map<String, Serializable> samples = SerialSamples.byClassName();
        Map<String, byte[]> streams = streamsOf(release);

        assertThat(streams).isNotEmpty();
        for (Map.Entry<String, byte[]> stream : streams.entrySet()) {
            assertSameContent(deserialize(stream.getValue()), requireNonNull(samples.get(stream.getKey())));
        }
    }

    @ParameterizedTest
    @MethodSource("releases")
    void storedUnknownOutcomeKeepsTheIdThatResolvesIt(Release release) throws Exception {
        byte[] stream = requireNonNull(streamsOf(release).get(OutcomeUnknownException.class.getName()));

        OutcomeUnknownException unknown = (OutcomeUnknownException) deserialize(stream);

        assertThat(unknown.commandId()).isEqualTo(SerialSamples.COMMAND_ID);
    }

    @Test
    void everySupportedSerializableClassHasASample() throws Exception {
        assertThat(supportedClasses())
                .filteredOn(type -> Modifier.isPublic(type.getModifiers()) && !Modifier.isAbstract(type.getModifiers()))
                .map(Class::getName)
                .as("Add each new class to SerialSamples")
                .isNotEmpty()
                .isSubsetOf(SerialSamples.byClassName().keySet());
    }

    @Test
    void findsSuperclassesAndTheTypesOfSerializedFields() {
        assertThat(SerialVersions.neededBy(List.of(Order.class, Color.class, SerialFormsTests.class)))
                .containsExactlyInAnyOrder(Order.class, Base.class, Line.class, Price.class);
    }

    @Test
    void reportsMissingAndChangedVersionsOnly() {
        String line = Line.class.getName();
        String price = Price.class.getName();

        assertThat(SerialVersions.problems(Map.of(line, 7L), List.of(Line.class, Base.class)))
                .isEmpty();
        assertThat(SerialVersions.problems(Map.of(line, 8L), List.of(Line.class)))
                .containsExactly(line + " has changed its serialVersionUID. Restore 8L");
        assertThat(SerialVersions.problems(Map.of(price, 9L), List.of(Price.class)))
                .containsExactly(price + " declares no serialVersionUID. Declare 9L");
        assertThat(SerialVersions.problems(Map.of(), List.of(Price.class)))
                .containsExactly(price + " declares no serialVersionUID. Declare 1L");
        assertThat(SerialVersions.problems(Map.of(line, 7L), List.of()))
                .containsExactly(line + " is no longer part of a serial form. Restore it");
    }

    /** Includes the samples, because a stored object must stay readable after its class has become internal. */
    private static List<Class<?>> supportedClasses() throws IOException, ReflectiveOperationException {
        Set<String> files =
                new TreeSet<>(JavaApi.supportedStubs(JavaApi.SUPPORTED_TYPES).keySet());
        SerialSamples.byClassName().keySet().forEach(name -> files.add(name.replace('.', '/') + ".class"));
        return SerialVersions.neededByFiles(files);
    }

    private static Map<String, byte[]> streamsOf(Release release) throws IOException {
        return Archives.read(release.file(SerialSamples.FILE), name -> true);
    }

    private static Object deserialize(byte[] stream) throws IOException, ClassNotFoundException {
        try (ObjectInputStream input = new ObjectInputStream(new ByteArrayInputStream(stream))) {
            return input.readObject();
        }
    }

    private static void assertSameContent(Object read, Object expected) throws IllegalAccessException {
        assertThat(read).hasSameClassAs(expected);
        if (read instanceof Throwable thrown && expected instanceof Throwable sample) {
            assertThat(thrown.getMessage()).isEqualTo(sample.getMessage());
            assertThat(String.valueOf(thrown.getCause())).isEqualTo(String.valueOf(sample.getCause()));
        }
        for (Class<?> level = expected.getClass();
                level.getName().startsWith("io.raftify.");
                level = level.getSuperclass()) {
            for (Field field : SerialVersions.serializedFields(level)) {
                field.setAccessible(true);
                assertThat(field.get(read)).as("%s", field).isEqualTo(field.get(expected));
            }
        }
    }

    enum Color {
        RED
    }

    static class Base implements Serializable {
        private static final long serialVersionUID = 1L;
    }

    static final class Order extends Base {
        List<Line[]> lines = List.of();
        Total total = new Total(new Price());
        Color color = Color.RED;
        transient Cache cache = new Cache();
    }

    static final class Line implements Serializable {
        private static final long serialVersionUID = 7L;
    }

    record Total(Price price) implements Serializable {}

    static final class Price implements Serializable {}

    static final class Cache implements Serializable {}
}
