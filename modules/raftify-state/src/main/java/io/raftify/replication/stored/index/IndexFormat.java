package io.raftify.replication.stored.index;

import io.raftify.replication.encoding.format.CborFormat;
import io.raftify.replication.encoding.schema.WrittenForms;
import io.raftify.replication.stored.index.IndexComponents.Source;
import io.raftify.replication.stored.keys.KeyInput;
import io.raftify.replication.stored.keys.KeyNames;
import io.raftify.replication.stored.keys.KeyOutput;
import io.raftify.replication.stored.keys.Keys;
import io.raftify.replication.stored.keys.ScalarKey;
import io.raftify.replication.stored.keys.ValueClasses;
import io.raftify.replication.types.ClassModel;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.springframework.core.ResolvableType;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;

/**
 * Computes the position of a map's row in one index. It depends on the row's bytes alone and never fails, so an index cannot change
 * the outcome of a write, and a row is always removed from where it was put.
 */
public final class IndexFormat {

    /** Part of the table's name, so that a version with other positions or another {@link IndexTable} builds its own table. */
    private static final int VERSION = 1;

    private static final int IN_VALUE = -1;

    private final String name;
    private final CborFormat cbor;
    private final List<KeyNames> keyComponents;

    /** For each component, its place in the key record, or {@link #IN_VALUE}. */
    private final int[] places;

    /** The components that are {@link Source#boxed}. */
    private final BitSet boxed = new BitSet();

    private final List<Map.Entry<String, ComponentReader>> inValue = new ArrayList<>();
    private final ComponentReader.OfRecord record;
    private final boolean wholeValue;
    private final String kind;

    /** @throws UnfitTypeException if the index does not match the map's types */
    public IndexFormat(
            Class<?> index, ResolvableType keyType, KeyNames keyNames, ResolvableType valueType, CborFormat cbor) {
        this.name = index.getSimpleName();
        this.cbor = cbor;
        List<Source> sources = IndexComponents.match(index, keyType, valueType);
        keyComponents = List.copyOf(keyNames.components().values());
        places = new int[sources.size()];
        for (int i = 0; i < places.length; i++) {
            Source source = sources.get(i);
            Field field = source.field();
            boxed.set(i, source.boxed());
            places[i] = source.inKey() ? Keys.components(keyType.toClass()).indexOf(field) : IN_VALUE;
            if (!source.inKey()) {
                inValue.add(Map.entry(
                        field == null ? "" : ClassModel.storedName(field), ComponentReader.of(source.type(), cbor)));
            }
        }
        record = new ComponentReader.OfRecord(inValue);
        wholeValue = !ValueClasses.isComposite(valueType.toClass());
        // A map whose rows change gets a new table, and with it new indexes.
        kind = HexFormat.of()
                .toHexDigits(WrittenForms.hash(
                        VERSION + Arrays.toString(places) + record.layout() + (boxed.isEmpty() ? "" : boxed)));
    }

    /** The name of the index's record. */
    public String name() {
        return name;
    }

    /** Equal for indexes, also of other versions, that give the rows of one table the same positions. */
    public String kind() {
        return kind;
    }

    public byte[] position(byte[] key, byte[] value) {
        Iterator<byte[]> fromValue = readValue(value).iterator();
        KeyOutput out = new KeyOutput();
        out.write(Keys.RECORD);
        for (int i = 0; i < places.length; i++) {
            int place = places[i];
            if (boxed.get(i)) {
                out.write(Keys.RECORD);
            }
            out.write(place == IN_VALUE ? fromValue.next() : component(key, place));
        }
        out.write(key);
        return out.toByteArray();
    }

    private List<byte[]> readValue(byte[] value) {
        if (inValue.isEmpty()) {
            return List.of();
        }
        try (JsonParser in = cbor.mapper().createParser(value)) {
            in.nextToken();
            return wholeValue ? List.of(inValue.get(0).getValue().read(in)) : record.readEach(in, true);
        } catch (JacksonException | IllegalArgumentException unreadable) {
            // The map cannot return this value either. It can still be removed or overwritten.
            return Collections.nCopies(inValue.size(), Keys.encodeComponent(null));
        }
    }

    private byte[] component(byte[] key, int place) {
        KeyInput in = new KeyInput(key);
        var unusedRecordTag = in.read();
        keyComponents.subList(0, place).forEach(component -> skip(in, component));
        int start = in.position();
        skip(in, keyComponents.get(place));
        return Arrays.copyOfRange(key, start, in.position());
    }

    private static void skip(KeyInput in, KeyNames type) {
        int tag = in.read();
        if (tag == Keys.RECORD) {
            type.components().values().forEach(component -> skip(in, component));
        } else if (tag == Keys.ENUM) {
            var unusedOrdinal = in.signed(Keys.ORDINAL_BYTES);
            var unusedName = in.text();
        } else if (tag != Keys.NULL) {
            var unusedScalar = ScalarKey.read(tag, in);
        }
    }
}
