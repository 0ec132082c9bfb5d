package io.raftify.replication.stored;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.springframework.core.ResolvableType.forClass;
import static org.springframework.core.ResolvableType.forClassWithGenerics;

import io.raftify.annotation.Added;
import io.raftify.annotation.Formerly;
import io.raftify.node.StateTables;
import io.raftify.replication.encoding.format.CborFormat;
import io.raftify.replication.encoding.format.UnknownFields;
import io.raftify.replication.encoding.schema.SchemaType;
import io.raftify.replication.encoding.schema.StateSchema;
import io.raftify.replication.types.ValueType;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.core.ResolvableType;

@SuppressWarnings("UnusedVariable")
class AddedFieldsTests {

    private static final CborFormat CBOR = new CborFormat().forState();

    record Old(long cents) {}

    record Marked(long cents, @Added @Nullable Long limit) {}

    record Unmarked(long cents, @Nullable Long limit) {}

    record Primitive(long cents, long limit) {}

    record MarkedFirst(@Added @Nullable String email, long cents) {}

    static final class MarkedClass {
        final long cents;

        @Added
        final @Nullable Long limit;

        MarkedClass(long cents, @Nullable Long limit) {
            this.cents = cents;
            this.limit = limit;
        }
    }

    static final class Initialized {
        private final long cents;
        private final @Nullable Long limit;

        Initialized() {
            cents = 0;
            limit = 100L;
        }
    }

    record Nest<T>(List<T> all, Map<String, T> byName, Optional<T> one) {
        Nest {
            all = List.copyOf(all);
            byName = Map.copyOf(byName);
        }

        static <T> Nest<T> of(T value) {
            return new Nest<>(List.of(value), Map.of("limit", value), Optional.of(value));
        }
    }

    sealed interface OldPayment {
        record Card(long cents) implements OldPayment {}
    }

    sealed interface MarkedPayment {
        record Card(long cents, @Added @Nullable Long limit) implements MarkedPayment {}
    }

    sealed interface PrimitivePayment {
        record Card(long cents, long limit) implements PrimitivePayment {}
    }

    @Formerly("Card")
    sealed interface Untagged {
        record Card(long cents, @Added @Nullable Long limit) implements Untagged {}
    }

    /** One row in the table of a snapshot. */
    private record Stored(StateTables tables, MapTable table, TableReference reference) {

        static Stored of(ResolvableType type, Object value) throws IOException {
            RowFormat format = formatOf(type);
            StateTables tables = StateTables.inMemory();
            MapTable table = MapTable.empty(tables, "bean.map");
            table.load(Map.of(1L, value).entrySet().iterator(), 1, format);
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            new TableReference(
                            table.name(),
                            format.fingerprint(),
                            table.totals(),
                            format.keys().names())
                    .omitting(format.omitted())
                    .writeTo(bytes);
            TableReference read =
                    Objects.requireNonNull(TableReference.read(new ByteArrayInputStream(bytes.toByteArray())));
            return new Stored(
                    tables,
                    table,
                    read.writtenAs(() -> SchemaType.parse(StateSchema.withAllFields(ValueType.of(type)))));
        }

        MapTable openAs(ResolvableType type) {
            return new MapConversion("bean.map", formatOf(type), reference, tables, false, 3).open();
        }

        Object readAs(ResolvableType type) {
            return formatOf(type)
                    .decode(openAs(type)
                            .rows()
                            .scan(null, true, false, 1)
                            .get(0)
                            .getValue());
        }

        boolean isRewrittenFor(ResolvableType type) {
            return !openAs(type).name().equals(table.name());
        }
    }

    private static RowFormat formatOf(ResolvableType type) {
        return new RowFormat(forClass(Long.class), type, CBOR);
    }

    private static ResolvableType nestOf(Class<?> type) {
        return forClassWithGenerics(Nest.class, type);
    }

    static Stream<Arguments> additions() {
        Old old = new Old(5);
        return Stream.of(
                Arguments.of(forClass(Old.class), old, forClass(Marked.class), new Marked(5, null)),
                Arguments.of(forClass(Old.class), old, forClass(MarkedFirst.class), new MarkedFirst(null, 5)),
                Arguments.of(forClass(Old.class), old, forClass(MarkedClass.class), new MarkedClass(5, null)),
                Arguments.of(nestOf(Old.class), Nest.of(old), nestOf(Marked.class), Nest.of(new Marked(5, null))),
                Arguments.of(
                        forClass(OldPayment.class),
                        new OldPayment.Card(5),
                        forClass(MarkedPayment.class),
                        new MarkedPayment.Card(5, null)));
    }

    @ParameterizedTest
    @MethodSource("additions")
    void nullFieldChangesNoRowInEitherDirection(ResolvableType before, Object old, ResolvableType after, Object added)
            throws IOException {
        assertThat(formatOf(after).encode(added)).isEqualTo(formatOf(before).encode(old));
        assertThat(Stored.of(before, old).isRewrittenFor(after)).isFalse();
        assertThat(Stored.of(before, old).readAs(after))
                .usingRecursiveComparison()
                .isEqualTo(added);
        try (UnknownFields unknown = UnknownFields.collect()) {
            assertThat(Stored.of(after, added).isRewrittenFor(before)).isFalse();
            assertThat(unknown.lost(name -> true)).isEmpty();
        }
    }

    @Test
    void valueIsStoredAndARollbackNamesItsField() throws IOException {
        Stored stored = Stored.of(forClass(Marked.class), new Marked(5, 0L));

        assertThat(stored.readAs(forClass(Marked.class))).isEqualTo(new Marked(5, 0L));
        try (UnknownFields unknown = UnknownFields.collect()) {
            stored.openAs(forClass(Old.class));
            assertThat(unknown.lost(name -> true)).containsExactly("Old.limit");
        }
    }

    @Test
    void markingOrUnmarkingAFieldRewritesItsNulls() throws IOException {
        Stored unmarked = Stored.of(forClass(Unmarked.class), new Unmarked(5, null));
        Stored marked = Stored.of(forClass(Marked.class), new Marked(5, null));

        assertThat(unmarked.isRewrittenFor(forClass(Marked.class))).isTrue();
        assertThat(marked.isRewrittenFor(forClass(Unmarked.class))).isTrue();
        assertThat(marked.readAs(forClass(Unmarked.class))).isEqualTo(new Unmarked(5, null));
    }

    @Test
    void omittedNullIsNotReplacedByAnInitializer() throws IOException {
        ResolvableType initialized = forClass(Initialized.class);

        assertThat(((Initialized) Stored.of(forClass(Marked.class), new Marked(5, null))
                                .readAs(initialized))
                        .limit)
                .isNull();
        assertThat(((Initialized) Stored.of(forClass(Old.class), new Old(5)).readAs(initialized)).limit)
                .isEqualTo(100);
    }

    static Stream<Arguments> primitives() {
        Marked marked = new Marked(5, null);
        List<Marked> none = List.of();
        return Stream.of(
                Arguments.of(forClass(Marked.class), marked, forClass(Primitive.class)),
                Arguments.of(forClass(MarkedClass.class), new MarkedClass(5, null), forClass(Primitive.class)),
                Arguments.of(
                        nestOf(Marked.class),
                        new Nest<>(List.of(marked), Map.of(), Optional.empty()),
                        nestOf(Primitive.class)),
                Arguments.of(
                        nestOf(Marked.class),
                        new Nest<>(none, Map.of("a", marked), Optional.empty()),
                        nestOf(Primitive.class)),
                Arguments.of(
                        nestOf(Marked.class), new Nest<>(none, Map.of(), Optional.of(marked)), nestOf(Primitive.class)),
                Arguments.of(forClass(Untagged.class), new Untagged.Card(5, null), forClass(Primitive.class)),
                Arguments.of(
                        forClass(MarkedPayment.class),
                        new MarkedPayment.Card(5, null),
                        forClass(PrimitivePayment.class)));
    }

    @ParameterizedTest
    @MethodSource("primitives")
    void omittedNullDoesNotBecomeZero(ResolvableType before, Object value, ResolvableType after) throws IOException {
        Stored stored = Stored.of(before, value);

        assertThatThrownBy(() -> stored.readAs(after)).hasMessageContaining("null");
        assertThatThrownBy(() -> stored.reference()
                        .entries(stored.tables(), CBOR, forClass(Long.class), after)
                        .next())
                .as("as a map in the heap")
                .hasMessageContaining("null");
    }

    record MarkedPrimitive(@Added long limit) {}

    record MarkedOptional(@Added Optional<String> limit) {}

    record MarkedOptionalLong(@Added OptionalLong limit) {}

    static final class MarkedInitialized {
        @Added
        private final @Nullable Long limit;

        MarkedInitialized() {
            limit = 100L;
        }
    }

    @ParameterizedTest
    @ValueSource(
            classes = {MarkedPrimitive.class, MarkedOptional.class, MarkedOptionalLong.class, MarkedInitialized.class})
    void fieldThatWouldNotBeNullIsRefused(Class<?> type) {
        assertThatThrownBy(() -> formatOf(nestOf(type))).hasMessageContainingAll("'limit'", "@Added");
    }

    @Test
    void argumentsAndHeapStateKeepTheNull() {
        assertThat(CBOR.writer(forClass(Marked.class)).writeValueAsBytes(new Marked(5, null)))
                .isEqualTo(CBOR.writer(forClass(Unmarked.class)).writeValueAsBytes(new Unmarked(5, null)));
    }
}
