package io.raftify.cli.migration;

import com.alipay.sofa.jraft.entity.LogEntry;
import io.raftify.internal.DataLayout;
import io.raftify.node.PeerAddress;
import io.raftify.node.RaftNodeSettings;
import io.raftify.storage.EntryLog;
import io.raftify.storage.LogBounds;
import io.raftify.storage.MemberStore;
import io.raftify.storage.MemberStoreProvider;
import io.raftify.storage.StoreReader;
import io.raftify.storage.StoredType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Writes the log and the records of a source into a new store, and compares the result with the source. */
final class StoreCopy {

    private static final int BATCH_ENTRIES = 4_096;
    private static final int BATCH_BYTES = 4 << 20;

    private final Source source;
    private final MemberStoreProvider provider;
    private final Progress progress;
    private final LogBounds bounds;
    private final Map<String, byte[]> records;

    StoreCopy(Source source, MemberStoreProvider provider, Progress progress) throws IOException {
        this.source = source;
        this.provider = provider;
        this.progress = progress;
        this.bounds = source.store().bounds();
        this.records = new TreeMap<>(source.store().records());
        records.computeIfPresent(
                StoreReader.IDENTITY, (name, identity) -> StoredType.identityFor(identity, provider.name()));
    }

    long entries() {
        return bounds.last() - bounds.first() + 1;
    }

    void write(Path dataDir) throws IOException {
        RaftNodeSettings settings = RaftNodeSettings.builder()
                .nodeId(source.nodeId())
                .clusterName(source.cluster())
                .dataDir(dataDir)
                .storageType(provider.name())
                // Settings require an address; a store does not use it.
                .peer(source.nodeId(), PeerAddress.parse("localhost:1"))
                .build();
        try (MemberStore store = provider.open(settings)) {
            require(store.log().reset(bounds.first()), store);
            append(store);
            for (Map.Entry<String, byte[]> record : records.entrySet()) {
                require(store.keep(record.getKey(), record.getValue()), store);
            }
        }
        // The source's identity has replaced the new store's, or peers would assume a lost disk. Reopening rewrites its
        // file.
        Files.delete(dataDir.resolve(DataLayout.IDENTITY));
        provider.open(settings).close();
    }

    private void append(MemberStore store) throws IOException {
        long next = bounds.first();
        while (next <= bounds.last()) {
            List<LogEntry> batch = new ArrayList<>();
            long bytes = 0;
            while (next <= bounds.last() && batch.size() < BATCH_ENTRIES && bytes < BATCH_BYTES) {
                LogEntry entry = source.store().entry(next++);
                bytes += entry.getData() == null ? 0 : entry.getData().remaining();
                batch.add(entry);
            }
            require(store.log().appendEntries(batch) == batch.size(), store);
            progress.position(next - bounds.first(), entries(), "entries");
        }
    }

    private static void require(boolean written, MemberStore store) throws IOException {
        if (!written) {
            throw new IOException(store.failure());
        }
    }

    void verify(StoreReader copy) throws IOException {
        requireSame(bounds.equals(copy.bounds()), "the log's bounds");
        for (Map.Entry<String, byte[]> record : records.entrySet()) {
            requireSame(
                    Arrays.equals(record.getValue(), copy.records().get(record.getKey())),
                    "the record '" + record.getKey() + "'");
        }
        for (long index = bounds.first(); index <= bounds.last(); index++) {
            requireSame(Arrays.equals(encoded(source.store(), index), encoded(copy, index)), "entry " + index);
            progress.position(index - bounds.first() + 1, entries(), "entries");
        }
    }

    private static byte[] encoded(StoreReader store, long index) throws IOException {
        return EntryLog.CODEC.encoder().encode(store.entry(index));
    }

    private static void requireSame(boolean same, String part) throws IOException {
        if (!same) {
            throw new IOException("The copy differs from the source in " + part);
        }
    }
}
