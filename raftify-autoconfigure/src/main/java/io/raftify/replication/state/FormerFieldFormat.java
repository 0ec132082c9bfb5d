package io.raftify.replication.state;

import io.raftify.replication.encoding.CborFormat;
import io.raftify.replication.encoding.ContainerKind;
import io.raftify.replication.encoding.UnfitValueException;
import io.raftify.replication.graph.AtomicHolder;
import io.raftify.replication.graph.Contents;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.ObjectReader;

/**
 * Reads a field of an image without a graph, as they were written at first: a letter for what it is, then a value, or the number
 * of a {@link ContainerKind} and the elements. An object that two fields referred to becomes two.
 */
final class FormerFieldFormat {

    private static final int NULL = 'N';
    private static final int VALUE = 'V';
    private final CborFormat format;

    FormerFieldFormat(CborFormat format) {
        this.format = format.forFormerState();
    }

    /** @return puts it in its place */
    Runnable read(StateField field, InputStream in) throws IOException {
        int letter = in.read();
        if (letter == NULL) {
            return () -> field.put(null);
        }
        if (letter == VALUE) {
            Object value = format.reader(field.valueType()).readValue(in);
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
        Contents.replace(entries, elements(field, in));
        return entries;
    }

    private @Nullable Object[] elements(StateField field, InputStream in) {
        ObjectReader elements = format.reader(field.elementType());
        ObjectReader keys = field.isMap() ? format.reader(field.keyType()) : elements;
        List<@Nullable Object> read = new ArrayList<>();
        try (JsonParser parser = format.mapper().createParser(in)) {
            parser.nextToken();
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                read.add((read.size() % 2 == 0 ? keys : elements).readValue(parser));
            }
        }
        return read.toArray();
    }
}
