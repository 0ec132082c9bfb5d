package io.raftify.replication.stored;

import io.raftify.internal.DaemonThreads;
import io.raftify.node.ReadUnavailableException;
import io.raftify.node.StateTables;
import io.raftify.node.StateTablesView;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** All stored maps as they were between two commands, for one query on one thread. */
public final class MapSnapshot implements AutoCloseable {

    private static final Executor EXPIRY =
            DaemonThreads.named("raftify-query-expiry").onDemand(4);

    private final MapSnapshots snapshots;
    private final IdentityHashMap<TableEntries, MapTable> tables = new IdentityHashMap<>();
    private final CompletableFuture<@Nullable Void> ended = new CompletableFuture<>();
    private volatile @Nullable StateTablesView view;

    /** Why further reads fail, as a sentence. */
    private volatile @Nullable String unreadable;

    private @Nullable ReadUnavailableException failure;

    MapSnapshot(MapSnapshots snapshots) {
        this.snapshots = snapshots;
    }

    /**
     * Fixes the maps, and has the current thread read this version of them until {@link #close}. No command may run meanwhile.
     *
     * @param timeout after which the snapshot gives up its memory and disk space, even if its query hangs
     */
    public void open(Duration timeout) {
        IdentityHashMap<TableEntries, MapTable> live = new IdentityHashMap<>();
        snapshots.maps().forEach(map -> live.put(map, map.table()));
        if (!live.isEmpty()) {
            Set<String> names = new HashSet<>();
            live.values().forEach(table -> names.addAll(table.names()));
            StateTablesView opened;
            try {
                // Commands and restores move all maps together.
                opened = live.values().iterator().next().tables().view(names);
            } catch (UncheckedIOException unusable) {
                throw failed(unusable);
            }
            view = opened;
            StateTables fixed = new ReadOnlyTables(opened, names);
            live.forEach((map, table) -> tables.put(map, new MapTable(fixed, table.name(), table.totals())));
            snapshots.opened(this, opened.heapBytes());
        }
        var unused = ended.orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS)
                .exceptionallyAsync(
                        late -> {
                            unreadable = "It ran for more than " + timeout.toMillis()
                                    + " ms. Read less, or raise the snapshotTimeout of its @ReplicatedQuery.";
                            release();
                            return null;
                        },
                        EXPIRY);
        snapshots.current(this);
    }

    MapTable table(TableEntries map) {
        String reason = unreadable;
        if (reason != null) {
            throw failed(reason, null);
        }
        return Objects.requireNonNull(tables.get(map));
    }

    /** Records that a read failed. Unlike a failure of the live tables, it does not concern other calls. */
    ReadUnavailableException failed(Throwable cause) {
        String reason = unreadable;
        return failed(
                reason != null
                        ? reason
                        : "Retry, or run it on another member. Cause: "
                                + (cause instanceof UncheckedIOException ? cause.getMessage() : cause),
                cause);
    }

    private ReadUnavailableException failed(String reason, @Nullable Throwable cause) {
        if (failure == null) {
            failure = new ReadUnavailableException("The query lost its snapshot of the stored maps. " + reason);
            if (cause != null) {
                failure.addSuppressed(cause);
            }
        }
        return failure;
    }

    /** Throws if a read has failed, even if the query caught the exception. */
    public void requireNoFailure() {
        if (failure != null) {
            throw failure;
        }
    }

    private void release() {
        StateTablesView open = view;
        if (open != null) {
            open.close();
        }
        snapshots.closed(this);
    }

    @Override
    public void close() {
        snapshots.current(null);
        ended.complete(null);
        release();
    }
}
