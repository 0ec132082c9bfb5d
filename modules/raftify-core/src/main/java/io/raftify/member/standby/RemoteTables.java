package io.raftify.member.standby;

import com.google.protobuf.ByteString;
import io.raftify.member.apply.Checkpoints;
import io.raftify.member.wire.CopyHeader;
import io.raftify.member.wire.CopyRow;
import io.raftify.member.wire.StandbyRequest;
import io.raftify.node.PeerTables;
import io.raftify.node.StateTable;
import io.raftify.storage.table.MemberTables;
import io.raftify.storage.table.TableChanges;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the tables of a peer's {@link StateSource}. Used by one thread. */
final class RemoteTables implements PeerTables {

    private static final int KEYS_PER_REQUEST = 1_024;
    private static final String STAGED = "raftify.staged.";

    /** A copy that has read this much checks that the disk has room for all of the peer's rows. */
    private static final long UNCHECKED_BYTES = 8 << 20;

    private final Conversation peer;
    private final CopyHeader header;
    private final Checkpoints checkpoints;
    private final MemberTables own;
    private final TableChanges ownChanges;

    /** Differences stay in the heap until the next checkpoint. */
    private long heapLeft = Runtime.getRuntime().maxMemory() / 8;

    private long scannedBytes;

    RemoteTables(Conversation peer, CopyHeader header, Checkpoints checkpoints, long base) {
        this.peer = peer;
        this.header = header;
        this.checkpoints = checkpoints;
        this.own = checkpoints.tables();
        this.ownChanges = own.changesAfter(base);
    }

    @Override
    public PeerTables.@Nullable Difference difference(String peerTable, String ownTable) {
        CopyHeader.Changes theirs = header.getTablesOrDefault(peerTable, CopyHeader.Changes.UNKNOWN);
        if (theirs == CopyHeader.Changes.UNKNOWN || !ownChanges.areKnown(ownTable)) {
            return null;
        }
        long heapBefore = heapLeft;
        SortedMap<byte[], byte @Nullable []> rows = new TreeMap<>(Arrays::compareUnsigned);
        boolean complete = theirs == CopyHeader.Changes.NONE
                || collect(StandbyRequest.newBuilder().setChanges(read(peerTable, List.of())), rows);
        List<byte[]> mine = ownChanges.keys(ownTable);
        List<byte[]> missing =
                mine.stream().filter(key -> !rows.containsKey(key)).toList();
        for (int at = 0; complete && at < missing.size(); at += KEYS_PER_REQUEST) {
            List<byte[]> keys = missing.subList(at, Math.min(missing.size(), at + KEYS_PER_REQUEST));
            complete = collect(StandbyRequest.newBuilder().setLookup(read(peerTable, keys)), rows);
        }
        if (!complete) {
            heapLeft = heapBefore;
            return null;
        }
        return new PeerTables.Difference(rows, !mine.isEmpty());
    }

    private StandbyRequest.Read read(String table, List<byte[]> keys) {
        return StandbyRequest.Read.newBuilder()
                .setTable(table)
                .addAllKeys(keys.stream().map(ByteString::copyFrom).toList())
                .setMaxBytes(Math.max(0, heapLeft))
                .build();
    }

    /** Returns false if the rows are too large. */
    private boolean collect(StandbyRequest.Builder request, Map<byte[], byte @Nullable []> rows) {
        fetch(request, row -> {
            byte[] key = row.getKey().toByteArray();
            byte[] value = row.hasValue() ? row.getValue().toByteArray() : null;
            rows.put(key, value);
            heapLeft -= StateSource.heapBytes(key, value);
        });
        return !rows.containsKey(new byte[0]);
    }

    private void fetch(StandbyRequest.Builder request, Consumer<CopyRow> rows) {
        try (InputStream in = peer.request(request)) {
            for (CopyRow row = CopyRow.parseDelimitedFrom(in); row != null; row = CopyRow.parseDelimitedFrom(in)) {
                rows.accept(row);
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    @Override
    public Runnable stage(Predicate<String> names) {
        List<Runnable> steps = Stream.concat(names().stream(), own.current().names().stream())
                .distinct()
                .filter(names)
                .map(this::stageTable)
                .toList();
        return () -> steps.forEach(Runnable::run);
    }

    private Runnable stageTable(String name) {
        PeerTables.Difference difference = difference(name, name);
        if (difference == null) {
            own.current().load(STAGED + name, all(name));
            return () -> own.replace(name, STAGED + name);
        }
        StateTable table = own.current().table(name);
        return () -> difference.rows().forEach((key, value) -> {
            if (value == null) {
                table.remove(key);
            } else {
                table.put(key, value);
            }
        });
    }

    private Iterator<Map.Entry<byte[], byte[]>> all(String name) {
        StateTable table = table(name);
        return Stream.iterate(
                        table.scan(null, false, false, KEYS_PER_REQUEST),
                        page -> !page.isEmpty(),
                        page -> table.scan(page.get(page.size() - 1).getKey(), false, false, KEYS_PER_REQUEST))
                .flatMap(List::stream)
                .iterator();
    }

    private void countScanned(long bytes) {
        boolean first = scannedBytes < UNCHECKED_BYTES;
        scannedBytes += bytes;
        if (first && scannedBytes >= UNCHECKED_BYTES) {
            try {
                // The rows are sorted in temporary files before they are loaded.
                checkpoints.checkRoomToLoad(2 * header.getStoredBytes());
            } catch (IOException full) {
                throw new UncheckedIOException(full);
            }
        }
    }

    @Override
    public StateTable table(String name) {
        return new StateTable() {
            @Override
            public List<Map.Entry<byte[], byte[]>> scan(
                    byte @Nullable [] from, boolean inclusive, boolean descending, int limit) {
                StandbyRequest.Scan.Builder scan = StandbyRequest.Scan.newBuilder()
                        .setTable(name)
                        .setInclusive(inclusive)
                        .setDescending(descending)
                        .setLimit(limit);
                if (from != null) {
                    scan.setFrom(ByteString.copyFrom(from));
                }
                List<Map.Entry<byte[], byte[]>> rows = new ArrayList<>();
                if (header.containsTables(name)) {
                    fetch(StandbyRequest.newBuilder().setScan(scan), row -> {
                        rows.add(Map.entry(
                                row.getKey().toByteArray(), row.getValue().toByteArray()));
                        countScanned(row.getSerializedSize());
                    });
                }
                return rows;
            }

            @Override
            public byte @Nullable [] get(byte[] key) {
                List<Map.Entry<byte[], byte[]>> next = scan(key, true, false, 1);
                return !next.isEmpty() && Arrays.equals(next.get(0).getKey(), key)
                        ? next.get(0).getValue()
                        : null;
            }

            @Override
            public void put(byte[] key, byte[] value) {
                throw readOnly();
            }

            @Override
            public void remove(byte[] key) {
                throw readOnly();
            }
        };
    }

    @Override
    public Set<String> names() {
        return header.getTablesMap().keySet();
    }

    @Override
    public void drop(String name) {
        throw readOnly();
    }

    @Override
    public long load(String name, Iterator<Map.Entry<byte[], byte[]>> rows) {
        throw readOnly();
    }

    @Override
    public boolean isDurable() {
        return false;
    }

    private static UnsupportedOperationException readOnly() {
        return new UnsupportedOperationException("The tables of a peer cannot be changed.");
    }
}
