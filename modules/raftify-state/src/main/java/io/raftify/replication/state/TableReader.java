package io.raftify.replication.state;

import io.raftify.node.PeerTables;
import io.raftify.node.StateTables;
import io.raftify.node.StoredSnapshot;
import io.raftify.replication.encoding.UnfitValueException;
import io.raftify.replication.encoding.containers.Contents;
import io.raftify.replication.encoding.format.CborFormat;
import io.raftify.replication.encoding.schema.KotlinChanges;
import io.raftify.replication.encoding.schema.StateSchema;
import io.raftify.replication.stored.StoredField;
import io.raftify.replication.stored.TableReference;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Gives each field its content from an image or its tables, converting between heap maps and stored maps. */
final class TableReader {

    private final CborFormat format;
    private final StateTables tables;
    private final int formatLevel;
    private final @Nullable PeerTables peer;

    TableReader(CborFormat format, StateTables tables, StoredSnapshot snapshot) {
        this.peer = snapshot.peerTables();
        this.formatLevel = snapshot.formatLevel();
        this.format = format;
        this.tables = tables;
    }

    /**
     * Prepares the field's content and returns the action that puts it in place.
     *
     * @param schema the field's type in the image
     * @param value what the image's graph holds for the field
     * @param reference null if that is all there is
     */
    Runnable read(StateField field, String schema, @Nullable Object value, @Nullable TableReference reference) {
        StoredField stored = field.stored();
        if (reference != null && stored != null && peer != null) {
            return stored.stageCopy(
                    reference, peer, tables, StateSchema.haveSameComponents(schema, field.schema()), formatLevel);
        }
        if (reference != null) {
            return stored != null
                    ? stored.stage(
                            reference, tables, StateSchema.haveSameComponents(schema, field.schema()), formatLevel)
                    : toHeap(field, reference);
        }
        return stored != null
                ? stored.stage((Map<?, ?>) Objects.requireNonNull(value), tables)
                : () -> field.put(value);
    }

    private Runnable toHeap(StateField field, TableReference reference) {
        Map<Object, Object> entries = new LinkedHashMap<>();
        reference
                .entries(peer != null ? peer : tables, format, field.keyType(), field.elementType())
                .forEachRemaining(entry -> {
                    if (entries.put(entry.getKey(), entry.getValue()) != null) {
                        throw keysCollide();
                    }
                });
        KotlinChanges.check(field.qualifiedName(), entries);
        Object first = field.first();
        Map<?, ?> target = (Map<?, ?>) (first != null ? first : field.newContainer());
        return () -> {
            Contents.replace(target, Contents.of(entries));
            if (target.size() != entries.size()) {
                throw keysCollide();
            }
            field.put(target);
        };
    }

    private static UnfitValueException keysCollide() {
        return new UnfitValueException("different keys of a StoredMap would be equal in the map that replaces it");
    }
}
