package io.raftify.replication.encoding.certain;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.replication.encoding.exact.Losses;
import io.raftify.replication.encoding.exact.ValueChecks;
import io.raftify.replication.encoding.format.CborFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;

/** Asks {@link CertainValues} about a value, and holds each answer "exact" against a real round trip. */
@NullMarked
final class RoundTrips {

    private static final List<CborFormat> FORMATS =
            List.of(new CborFormat(), new CborFormat().forState(), new CborFormat().withoutCoercions());

    private static final Map<ResolvableType, List<Trip>> TRIPS = new ConcurrentHashMap<>();

    private record Trip(Predicate<@Nullable Object> test, ObjectWriter writer, ObjectReader reader) {

        boolean isCertain(@Nullable Object value) {
            if (!test.test(value)) {
                return false;
            }
            Losses losses = ValueChecks.lossesOf(value, reader.readValue(writer.writeValueAsBytes(value)));
            assertThat(new @Nullable String[] {
                        losses.difference(),
                        losses.content(),
                        losses.behavior(),
                        losses.omitted(),
                        losses.split(),
                        losses.unsorted(),
                        losses.forAnyReceiver()
                    })
                    .as("What %s loses", value)
                    .containsOnlyNulls();
            return true;
        }
    }

    private RoundTrips() {}

    static boolean isCertain(Object value) {
        return isCertain(ResolvableType.forClass(value.getClass()), value);
    }

    /** Fails if the formats disagree, or if a value that counts as exact loses anything. */
    static boolean isCertain(ResolvableType type, @Nullable Object value) {
        List<Boolean> answers = TRIPS.computeIfAbsent(type, RoundTrips::tripsOf).stream()
                .map(trip -> trip.isCertain(value))
                .distinct()
                .toList();
        assertThat(answers).as("The answers for %s", value).hasSize(1);
        return answers.get(0);
    }

    private static List<Trip> tripsOf(ResolvableType type) {
        return FORMATS.stream()
                .map(format ->
                        new Trip(new CertainValues(format).testFor(type), format.writer(type), format.reader(type)))
                .toList();
    }
}
