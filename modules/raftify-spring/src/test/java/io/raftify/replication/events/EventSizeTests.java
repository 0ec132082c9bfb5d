package io.raftify.replication.events;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.ref.SoftReference;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Currency;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@NullMarked
class EventSizeTests {

    private static final String DOCUMENT = "x".repeat(1024);

    record Event(@Nullable Object value) {}

    static class Base {
        transient @Nullable Object inherited;
    }

    static final class Derived extends Base {
        Derived(@Nullable Object value) {
            inherited = value;
        }
    }

    static final class Holder extends SoftReference<String> {
        Holder() {
            super(DOCUMENT);
        }
    }

    static Stream<Event> smallEvents() {
        return Stream.of(
                        7,
                        "order-17",
                        DayOfWeek.MONDAY,
                        new UUID(1, 2),
                        Instant.EPOCH,
                        Instant.EPOCH.atZone(ZoneOffset.UTC),
                        new BigDecimal("19.99"),
                        Currency.getInstance("EUR"),
                        Locale.GERMANY,
                        URI.create("https://example.com/orders/17"),
                        new TreeMap<>(Map.of("a", 1, "b", 2)),
                        new TreeSet<>(Set.of("a", "b")),
                        Optional.of("note"),
                        new byte[900],
                        new String[] {"a", "b"},
                        List.of("a", "b", "c"),
                        new ArrayList<>(List.of(1, 2, 3)),
                        Set.of("a"),
                        new HashMap<>(Map.of("a", 1, "b", 2)),
                        new Derived(null))
                .map(Event::new);
    }

    static Stream<Event> largeEvents() {
        return Stream.of(
                        DOCUMENT,
                        new byte[1024],
                        new long[128],
                        new Object[256],
                        new String[] {DOCUMENT},
                        BigInteger.ONE.shiftLeft(8 * 1024),
                        new BigDecimal(BigInteger.ONE.shiftLeft(8 * 1024)),
                        URI.create("urn:" + DOCUMENT),
                        new TreeMap<>(Map.of(1, DOCUMENT)),
                        new TreeSet<>(Set.of(DOCUMENT)),
                        Optional.of(DOCUMENT),
                        List.of(DOCUMENT),
                        new ArrayList<>(Collections.nCopies(256, 1)),
                        Set.of(DOCUMENT),
                        Map.of(DOCUMENT, 1),
                        Map.of(1, DOCUMENT),
                        new Derived(DOCUMENT))
                .map(Event::new);
    }

    /** Each of these can keep more alive than it shows. */
    static Stream<Event> eventsWithUnknownTypes() {
        return Stream.of(
                        List.of("a", "b", DOCUMENT).subList(0, 1),
                        Collections.unmodifiableSet(Map.of(1, DOCUMENT).keySet()),
                        new AtomicReference<>(DOCUMENT),
                        new Holder())
                .map(Event::new);
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("smallEvents")
    void provesThatAnEventIsSmall(Event event) {
        assertThat(EventSize.ifSmall(event).orElseThrow()).isBetween(16, 1023);
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource({"largeEvents", "eventsWithUnknownTypes"})
    void anyOtherEventCountsAsLarge(Event event) {
        assertThat(EventSize.ifSmall(event)).isEmpty();
    }

    @Test
    void countsAnObjectInACycleOnce() {
        Derived event = new Derived(null);
        int withoutCycle = EventSize.ifSmall(event).orElseThrow();
        event.inherited = event;

        assertThat(EventSize.ifSmall(event)).hasValue(withoutCycle);
    }

    /** Constants add no bytes, so only their number ends the walk. */
    @Test
    void followsAtMost64Objects() {
        List<Character.UnicodeScript> constants = List.of(Character.UnicodeScript.values());

        assertThat(EventSize.ifSmall(constants.subList(0, 63).toArray())).isPresent();
        assertThat(EventSize.ifSmall(constants.subList(0, 64).toArray())).isEmpty();
    }
}
