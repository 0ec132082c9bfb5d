package io.raftify.replication.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.client.wire.Changes.Event;
import io.raftify.replication.encoding.exact.InexactValues;
import java.math.BigDecimal;
import java.time.DayOfWeek;
import java.time.Instant;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.util.LinkedCaseInsensitiveMap;

@NullMarked
class EventCodecTests {

    private static final AtomicBoolean initialized = new AtomicBoolean();

    sealed interface Change {}

    record Sold(String seat, long cents) implements Change {}

    record Batch(List<Change> changes, BigDecimal total, Instant time) {}

    enum Signal implements Change {
        OPEN {}
    }

    record Generic<T>(T value) {}

    record Doubled(int value) {
        Doubled {
            value *= 2;
        }
    }

    record WithoutCents(String seat) {}

    record WithIntCents(String seat, int cents) {}

    record Seat(String name) {}

    record WithSeat(Seat seat, long cents) {}

    record WithSeats(Map<String, String> seat, long cents) {}

    record WithPrice(String seat, long price) {}

    record WithRow(String seat, long cents, int row) {}

    record Unwanted(String seat, long cents) {
        static {
            initialized.set(true);
        }
    }

    private final EventCodec member = new EventCodec();
    private final EventCodec client = new EventCodec();

    private @Nullable Object read(Event event, Class<?> listener) {
        return client.read(event, Set.of(listener), getClass().getClassLoader());
    }

    /** As a client whose version of the class is the given one. */
    private @Nullable Object readAs(Class<?> version, Object sent) {
        return read(member.write(sent).toBuilder().setType(version.getName()).build(), Object.class);
    }

    @Test
    void componentGainsAndLosesAWrapper() {
        assertThat(readAs(WithSeat.class, new Sold("A1", 7))).isEqualTo(new WithSeat(new Seat("A1"), 7));
        assertThat(readAs(Sold.class, new WithSeat(new Seat("A1"), 7))).isEqualTo(new Sold("A1", 7));
    }

    @Test
    void mapWithOneEntryIsNoWrapper() {
        assertThat(readAs(Sold.class, new WithSeats(Map.of("name", "A1"), 7))).isNull();
    }

    @Test
    void valuesArriveAsTheyWereSent() {
        Sold sold = new Sold("A\ud800", Long.MAX_VALUE);
        Batch batch = new Batch(List.of(sold, Signal.OPEN), new BigDecimal("1.50"), Instant.ofEpochSecond(1, 1));
        for (Object event : List.of(sold, batch, Signal.OPEN, "text", 7L, (short) 7)) {
            assertThat(read(member.write(event), Object.class)).isEqualTo(event);
        }
    }

    @Test
    void valueThatWouldChangeIsNotSent() {
        for (Object event : List.of(
                new Generic<>(1L), List.of(1L), new Doubled(1), new Object(), "x".repeat(EventCodec.MAX_BYTES))) {
            assertThat(member.write(event)).isEqualTo(Event.getDefaultInstance());
        }
        assertThat(read(Event.getDefaultInstance(), Object.class)).isNull();
    }

    @Test
    void anotherVersionGetsTheExactValueOrNone() {
        assertThat(readAs(WithoutCents.class, new Sold("A1", 5))).isEqualTo(new WithoutCents("A1"));
        assertThat(readAs(WithIntCents.class, new Sold("A1", 5))).isEqualTo(new WithIntCents("A1", 5));
        assertThat(readAs(WithIntCents.class, new Sold("A1", 1L << 40))).isNull();
        assertThat(readAs(WithPrice.class, new Sold("A1", 5))).isNull();
        assertThat(readAs(WithRow.class, new Sold("A1", 5))).isNull();
    }

    @Test
    void createsOnlyKnownClassesThatAListenerAccepts() {
        Event sold = member.write(new Sold("A1", 5));
        assertThat(read(sold, Change.class)).isEqualTo(new Sold("A1", 5));
        assertThat(read(sold.toBuilder().setType("com.example.Newer").build(), Change.class))
                .isNull();
        assertThat(read(sold.toBuilder().setType(Unwanted.class.getName()).build(), Change.class))
                .isNull();
        assertThat(initialized).isFalse();
    }

    record Mail(Map<String, String> headers) {}

    @Test
    void mapThatIgnoresCaseArrivesAndIsNamed() {
        Map<String, String> headers = new LinkedCaseInsensitiveMap<>();
        headers.put("To", "ann");
        InexactValues inexact = new InexactValues();

        assertThat(read(new EventCodec(inexact).write(new Mail(headers)), Mail.class))
                .isEqualTo(new Mail(Map.of("To", "ann")));
        assertThat(inexact.warning()).contains("Mail.headers would no longer ignore the case");
    }

    record Hours(Map<DayOfWeek, Integer> byDay) {}

    @Test
    void mapThatItsEnumKeysReorderIsNamed() {
        Map<DayOfWeek, Integer> byDay = new LinkedHashMap<>(Map.of(DayOfWeek.SUNDAY, 7));
        InexactValues inexact = new InexactValues();
        EventCodec codec = new EventCodec(inexact);
        codec.write(new Hours(byDay));
        assertThat(inexact.warning()).isNull();

        byDay.put(DayOfWeek.MONDAY, 1);
        codec.write(new Hours(byDay));
        assertThat(inexact.warning()).contains("Hours.byDay would be sorted by its enum keys");
    }

    record Days(Set<DayOfWeek> all) {}

    @Test
    void lostSortingIsNamedIfAListenerCouldAdd() {
        InexactValues inexact = new InexactValues();
        EventCodec codec = new EventCodec(inexact);
        codec.write(new Days(Collections.unmodifiableSet(EnumSet.of(DayOfWeek.FRIDAY))));
        assertThat(inexact.warning()).isNull();

        codec.write(new Days(EnumSet.of(DayOfWeek.FRIDAY)));
        assertThat(inexact.warning()).contains("Days.all would no longer sort");
    }
}
