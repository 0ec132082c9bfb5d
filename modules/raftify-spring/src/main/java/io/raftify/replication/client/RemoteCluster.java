package io.raftify.replication.client;

import io.raftify.client.ClusterConnection;
import io.raftify.replication.ClientCustomizer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The cluster of an application in client mode, and how much of its log the application has seen. Thread-safe. Internal to raftify. */
public final class RemoteCluster {

    private static final Logger log = LoggerFactory.getLogger(RemoteCluster.class);

    private final ClusterConnection connection;
    private final List<ClientCustomizer> customizers;
    private final Duration timeout;
    private final AtomicLong seen = new AtomicLong();

    public RemoteCluster(ClusterConnection connection, List<ClientCustomizer> customizers, Duration timeout) {
        this.connection = connection;
        this.customizers = List.copyOf(customizers);
        this.timeout = timeout;
    }

    public ClusterConnection connection() {
        return connection;
    }

    /** The timeout of a call that declares none. */
    public Duration timeout() {
        return timeout;
    }

    /** The headers of a call on this thread. */
    public Map<String, String> headers() {
        return headersOf(customizers);
    }

    public static Map<String, String> headersOf(List<ClientCustomizer> customizers) {
        if (customizers.isEmpty()) {
            return Map.of();
        }
        Map<String, String> headers = new HashMap<>();
        customizers.forEach(customizer -> headers.putAll(customizer.headers()));
        return Map.copyOf(headers);
    }

    /** Later queries see at least the state at this index. */
    public void seen(long index) {
        if (index > seen.get()) {
            seen.accumulateAndGet(index, Math::max);
        }
    }

    public long seenIndex() {
        return seen.get();
    }

    /** A query that asked for one index saw an earlier one, so the cluster was replaced. Only the first such answer counts. */
    void rewind(long asked, long index) {
        if (seen.compareAndSet(asked, index)) {
            log.warn(
                    "The cluster is at index {}, but this client has seen {}. It was restored from a backup or began on empty disks,"
                            + " so acknowledged commands may be lost. Restart clients that hold locks",
                    index,
                    asked);
        }
    }
}
