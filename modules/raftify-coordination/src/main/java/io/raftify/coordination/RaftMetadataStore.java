package io.raftify.coordination;

import io.raftify.coordination.ValueTable.Operation;
import io.raftify.coordination.ValueTable.Space;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.springframework.integration.metadata.ConcurrentMetadataStore;

/** A linearizable metadata store for Spring Integration. */
final class RaftMetadataStore implements ConcurrentMetadataStore {

    private final Values values;
    private final long retentionMillis;

    RaftMetadataStore(ValueTable table, @Nullable Duration retention) {
        this.values = new Values(table, Space.METADATA, "metadata");
        this.retentionMillis = retention == null ? ValueSpace.NEVER : TimeUnit.MILLISECONDS.convert(retention);
    }

    @Override
    public @Nullable String get(String key) {
        return values.get(key);
    }

    @Override
    public void put(String key, String value) {
        values.write(Operation.SET, key, null, values.checkValue(value), retentionMillis);
    }

    @Override
    public @Nullable String putIfAbsent(String key, String value) {
        return values.write(Operation.SWAP, key, null, values.checkValue(value), retentionMillis)
                .found();
    }

    @Override
    public boolean replace(String key, String oldValue, String newValue) {
        return values.write(
                        Operation.SWAP, key, values.checkValue(oldValue), values.checkValue(newValue), retentionMillis)
                .written();
    }

    @Override
    public @Nullable String remove(String key) {
        return values.remove(key);
    }
}
