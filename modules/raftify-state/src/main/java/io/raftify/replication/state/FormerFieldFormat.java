package io.raftify.replication.state;

import io.raftify.replication.encoding.UnfitValueException;
import io.raftify.replication.encoding.change.Conversions;
import io.raftify.replication.encoding.containers.AtomicHolder;
import io.raftify.replication.encoding.containers.ContainerKind;
import io.raftify.replication.encoding.containers.Contents;
import io.raftify.replication.encoding.format.CborFormat;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * Reads a field of an image without a graph, as they were written at first: a letter for what it is, then a value, or the number
 * of a {@link ContainerKind} and the elements. An object that two fields referred to becomes two.
 */
final class FormerFieldFormat {

    private static final int NULL = 'N';
    private static final int VALUE = 'V';
    private final CborFormat format;

    /** Null if the field's type is unchanged. */
    private final @Nullable Conversions conversions;

    FormerFieldFormat(CborFormat format, boolean converted) {
        this.format = format.forFormerState();
        this.conversions = converted ? Conversions.ofFormerState(this.format) : null;
    }

    private Function<JsonParser, @Nullable Object> reader(ResolvableType type) {
        return conversions != null ? conversions.to(type)::read : format.reader(type)::readValue;
    }

    /** @return puts it in its place */
    Runnable read(StateField field, InputStream in) throws IOException {
        int letter = in.read();
        if (letter == NULL) {
            return () -> field.put(null);
        }
        if (letter == VALUE) {
            Object value = value(field, in);
            AtomicHolder holder = field.holder();
            if (holder == null) {
                return () -> field.put(value);
            }
            Object held = holder.create();
            holder.put(held, value);
            return () -> field.put(held);
        }
        if (!field.isMap() && !field.isCollection()) {
            throw new UnfitValueException("a container was written");
        }
        ContainerKind kind = ContainerKind.numbered(in.read());
        @Nullable Object[] elements = elements(field, in);
        Object first = field.first();
        if (conversions != null) {
            Contents.requireDistinct(first != null ? first : field.newContainer(), elements);
        }
        if (first != null && (kind == null || field.isFinal())) {
            return () -> {
                Contents.replace(first, elements);
                field.put(first);
            };
        }
        if (kind == null || !kind.is(field.type().toClass())) {
            Object container = field.newContainer();
            Contents.replace(container, elements);
            return () -> field.set(container);
        }
        Object container = kind.empty(field.elementClass());
        Contents.replace(container, elements);
        return () -> field.set(kind.finish(container));
    }

    /** Reads the entries for a field that is a stored map now. */
    Map<?, ?> readMap(StateField field, InputStream in) throws IOException {
        int letter = in.read();
        if (letter == NULL || letter == VALUE) {
            throw new UnfitValueException("no map was written");
        }
        in.skipNBytes(1); // the kind of container
        Map<?, ?> entries = new LinkedHashMap<>();
        @Nullable Object[] elements = elements(field, in);
        Contents.requireDistinct(entries, elements);
        Contents.replace(entries, elements);
        return entries;
    }

    private @Nullable Object value(StateField field, InputStream in) {
        try (JsonParser parser = format.mapper().createParser(in)) {
            parser.nextToken();
            return reader(field.valueType()).apply(parser);
        }
    }

    private @Nullable Object[] elements(StateField field, InputStream in) {
        Function<JsonParser, @Nullable Object> elements = reader(field.elementType());
        Function<JsonParser, @Nullable Object> keys = field.isMap() ? reader(field.keyType()) : elements;
        List<@Nullable Object> read = new ArrayList<>();
        try (JsonParser parser = format.mapper().createParser(in)) {
            parser.nextToken();
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                read.add((read.size() % 2 == 0 ? keys : elements).apply(parser));
            }
        }
        return read.toArray();
    }
}
