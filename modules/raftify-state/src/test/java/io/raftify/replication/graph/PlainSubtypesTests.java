package io.raftify.replication.graph;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.replication.encoding.format.CborFormat;
import io.raftify.replication.encoding.schema.SchemaType;
import io.raftify.replication.encoding.schema.StateSchema;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.core.ResolvableType;

/** A dump, which has no classes, shows the subtype of each sealed value. */
@NullMarked
class PlainSubtypesTests {

    private static final UUID ID = new UUID(0, 7);

    sealed interface Payment<T> {}

    record Card<T>(T id) implements Payment<T> {}

    enum Cash implements Payment<UUID> {
        COINS
    }

    sealed interface Parcel {}

    record Letter(Payment<UUID> postage) implements Parcel {}

    record Bundle(List<Parcel> parts) implements Parcel {}

    @Test
    void storedValue() {
        ResolvableType value = ResolvableType.forClassWithGenerics(Payment.class, UUID.class);
        SchemaType schema = SchemaType.parse("stored "
                        + StateSchema.of(ResolvableType.forClassWithGenerics(
                                Map.class, ResolvableType.forClass(Long.class), value)))
                .argument(1);

        assertThat(PlainValues.read(new CborFormat().writer(value).writeValueAsBytes(new Card<>(ID)), schema))
                .hasToString("{$type=Card, id=" + ID + "}");
        assertThat(PlainValues.read(new CborFormat().writer(value).writeValueAsBytes(Cash.COINS), schema))
                .hasToString("{$type=Cash, $value=COINS}");
    }

    @Test
    void heapState() throws IOException {
        ResolvableType type = ResolvableType.forClassWithGenerics(List.class, Parcel.class);
        Shapes shapes = new Shapes(new CborFormat());
        Capture capture = new Capture();
        capture.add(
                shapes.of(type),
                Arrays.asList(new Letter(Cash.COINS), null, new Bundle(List.of(new Letter(new Card<>(ID))))));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        GraphWriter.write(shapes, capture, out);
        byte[] bytes = out.toByteArray();
        Elements elements = new Elements();

        new PlainGraph(offset -> new ByteArrayInputStream(bytes, (int) offset, bytes.length))
                .read(0, SchemaType.parse(StateSchema.of(type)), elements);

        assertThat(elements.found)
                .containsExactly(
                        "{$type=Letter, postage={$type=Cash, $value=COINS}}",
                        "null",
                        "{$type=Bundle, parts=[{$type=Letter, postage={$type=Card, id=" + ID + "}}]}");
    }

    private static @Nullable Object consume(@Nullable Object value) {
        if (value instanceof Supplier<?> later) {
            return consume(later.get());
        }
        if (value instanceof Iterator<?> iterator) {
            List<@Nullable Object> list = new ArrayList<>();
            iterator.forEachRemaining(each -> list.add(consume(each)));
            return list;
        }
        if (value instanceof Map<?, ?> map) {
            Map<@Nullable Object, @Nullable Object> members = new LinkedHashMap<>();
            map.forEach((name, each) -> members.put(name, consume(each)));
            return members;
        }
        return value;
    }

    private static final class Elements implements PlainGraph.Visitor {

        final List<String> found = new ArrayList<>();

        @Override
        public void element(@Nullable Object value) {
            found.add(String.valueOf(consume(value)));
        }

        @Override
        public void container(boolean map, int size, @Nullable Integer id) {}

        @Override
        public void value(@Nullable Object value) {
            throw new AssertionError();
        }

        @Override
        public void entry(@Nullable Object key, @Nullable Object value) {
            throw new AssertionError();
        }

        @Override
        public void object(@Nullable Object value) {
            throw new AssertionError();
        }
    }
}
