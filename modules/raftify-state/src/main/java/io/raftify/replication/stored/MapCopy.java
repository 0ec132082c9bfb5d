package io.raftify.replication.stored;

import io.raftify.node.PeerTables;
import io.raftify.node.StateTables;
import java.util.Arrays;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives a stored map the entries that it has on a peer, in this version's format. Nothing that is in use changes here. */
final class MapCopy {

    private static final Logger log = LoggerFactory.getLogger(MapCopy.class);

    /** The rows to write, of which null stands for a removal, and what the table then holds. */
    record Patch(SortedMap<byte[], byte @Nullable []> rows, Totals totals, long rejected) {}

    private final String field;
    private final TableReference source;
    private final PeerTables peer;
    private final MapConversion conversion;
    private final boolean keepsRows;

    MapCopy(String field, TableReference source, PeerTables peer, MapConversion conversion) {
        this.field = field;
        this.source = source;
        this.peer = peer;
        this.conversion = conversion;
        this.keepsRows = conversion.keepsRows();
    }

    /** Null if all entries have to be copied. */
    @Nullable Patch patch(MapTable own, RejectedRows rejectedRows) {
        PeerTables.Difference difference = peer.difference(source.tableName(), own.name());
        if (difference == null
                || (!keepsRows
                        && difference.includesOwnKeys()
                        && !difference.rows().keySet().stream().allMatch(this::meansTheSame))) {
            return null;
        }
        SortedMap<byte[], byte @Nullable []> rows = keepsRows ? difference.rows() : convert(difference.rows());
        Totals totals = own.totals();
        long rejected = own.rejected() + conversion.rejected();
        for (Map.Entry<byte[], byte @Nullable []> row : rows.entrySet()) {
            byte[] before = own.rows().get(row.getKey());
            totals = totals.minus(row.getKey(), before).plus(row.getKey(), row.getValue());
            if (own.rejected() > 0 && before != null && rejectedRows.describe(row.getKey(), before) != null) {
                rejected--;
            }
        }
        boolean complete = keepsRows
                ? totals.equals(source.totals())
                : totals.rows() == source.rows()
                        && rows.size() == difference.rows().size();
        return complete ? new Patch(rows, totals, keepsRows ? source.rejected() : rejected) : null;
    }

    /** A key of this member's table finds the right row of the peer's only if both encode it alike. */
    private boolean meansTheSame(byte[] key) {
        try {
            return Arrays.equals(key, conversion.convertKey(key));
        } catch (RuntimeException otherEncoding) {
            return false;
        }
    }

    private SortedMap<byte[], byte @Nullable []> convert(SortedMap<byte[], byte @Nullable []> rows) {
        SortedMap<byte[], byte @Nullable []> converted = new TreeMap<>(Arrays::compareUnsigned);
        rows.forEach((key, value) -> {
            if (value != null) {
                Map.Entry<byte[], byte[]> row = conversion.convert(key, value);
                converted.put(row.getKey(), row.getValue());
            } else {
                converted.put(removedKey(key), null);
            }
        });
        return converted;
    }

    /** A key that this version cannot hold was never in its table. If the bytes name another row, the number of rows shows that. */
    private byte[] removedKey(byte[] key) {
        try {
            return conversion.convertKey(key);
        } catch (RuntimeException unknownHere) {
            return key;
        }
    }

    /** A new table with all entries. */
    MapTable whole(StateTables tables) {
        if (source.rows() > MapTable.FEW_ROWS) {
            log.info(
                    "Copying all {} entries of the StoredMap '{}' from a peer, because its changes are not known",
                    source.rows(),
                    field);
        }
        long rejectedBefore = conversion.rejected();
        MapTable copy = MapTable.empty(tables, field);
        copy.loadRows(
                new FullScan<>(peer, source.tableName(), source.totals(), keepsRows ? Map::entry : conversion::convert),
                source.rows());
        copy.rejected(keepsRows ? source.rejected() : conversion.rejected() - rejectedBefore);
        return copy;
    }
}
