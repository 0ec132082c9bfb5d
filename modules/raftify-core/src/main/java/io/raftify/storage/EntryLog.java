package io.raftify.storage;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.codec.LogEntryCodecFactory;
import com.alipay.sofa.jraft.entity.codec.v2.LogEntryV2CodecFactory;
import com.alipay.sofa.jraft.error.LogEntryCorruptedException;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import java.util.Collection;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListSet;
import org.jspecify.annotations.Nullable;

/**
 * The rules of a log, wherever its entries lie: indexes have no gaps, and no entry is overwritten. A request that would break
 * them is refused and fails the store, since the engine takes the log for another than it is.
 *
 * <p><b>Bounds.</b> They are kept in memory beside the entries, and shrink <em>before</em> a truncation is written, but grow
 * <em>after</em> an append was. So an entry within the bounds that a reader saw is there, unless the bounds were replaced
 * meanwhile; a reader that does not find it looks whether they were, and tries again. Otherwise it is missing, and that is
 * damage.
 */
public abstract class EntryLog implements LogStorage {

    /** How the engine writes and reads an entry. */
    public static final LogEntryCodecFactory CODEC = LogEntryV2CodecFactory.getInstance();

    /** The store's. */
    protected final FailureFlag failure;

    private final NavigableSet<Long> configurations;
    private volatile LogBounds bounds;

    /** The one appended last: before each append, the engine asks for its term. Null after a truncation. */
    private volatile @Nullable LogEntry last;

    /** @param configurations the indexes of the entries that carry a configuration */
    protected EntryLog(FailureFlag failure, LogBounds bounds, Collection<Long> configurations) {
        this.failure = failure;
        this.bounds = bounds;
        this.configurations = new ConcurrentSkipListSet<>(configurations);
    }

    /** One entry; empty if it is not there. Any thread. */
    protected abstract Optional<LogEntry> read(long index);

    /**
     * Changes what is stored, all of it or nothing. True once that is on stable storage; false if it may not be, and then the
     * store has failed already. Called by one thread at a time.
     *
     * @param what the operation, to continue the sentence "While …"
     * @param after which entries shall be there: some of those before, or those before and more, or the same if a truncation
     *     was repeated
     * @param appended the entries after the last one of {@code before}
     */
    protected abstract boolean write(String what, LogBounds before, LogBounds after, List<LogEntry> appended);

    public static boolean isConfiguration(LogEntry entry) {
        return entry.getType() == EntryType.ENTRY_TYPE_CONFIGURATION;
    }

    /** What the engine's configuration manager keeps; the old configuration is set while a joint change is going on. */
    public static ConfigurationEntry configuration(LogEntry entry) {
        ConfigurationEntry configuration = new ConfigurationEntry();
        configuration.setId(entry.getId().copy());
        configuration.setConf(new Configuration(entry.getPeers(), entry.getLearners()));
        if (entry.getOldPeers() != null) {
            configuration.setOldConf(new Configuration(entry.getOldPeers(), entry.getOldLearners()));
        }
        return configuration;
    }

    /** Hands the configurations in the log to the engine. May be called again, for another engine. */
    @Override
    public synchronized boolean init(LogStorageOptions options) {
        try {
            for (long index : configurations) {
                LogEntry entry = Objects.requireNonNull(getEntry(index), "within the bounds");
                options.getConfigurationManager().add(configuration(entry));
            }
            return true;
        } catch (LogEntryCorruptedException e) {
            // The store has failed and says what was found; false is how the engine learns that it must not start.
            return false;
        }
    }

    /** The engine is done with the log; closing the store closes it. */
    @Override
    public void shutdown() {}

    @Override
    public long getFirstLogIndex() {
        return bounds.first();
    }

    @Override
    public long getLastLogIndex() {
        return bounds.last();
    }

    /**
     * The entry; null if the index is not within the log.
     *
     * @throws LogEntryCorruptedException if it cannot be read as it was written; the store has failed then
     */
    @Override
    public @Nullable LogEntry getEntry(long index) {
        while (true) {
            LogBounds seen = bounds;
            if (!seen.contains(index)) {
                return null;
            }
            LogEntry newest = last;
            if (newest != null && newest.getId().getIndex() == index && seen == bounds) {
                return newest;
            }
            Optional<LogEntry> entry = read(index);
            if (entry.isPresent()) {
                return entry.get();
            }
            if (seen == bounds) {
                throw failure.damaged(
                        "entry " + index + " is missing in a log from " + seen.first() + " to " + seen.last());
            }
        }
    }

    @Override
    @Deprecated
    public long getTerm(long index) {
        LogEntry entry = getEntry(index);
        return entry == null ? 0 : entry.getId().getTerm();
    }

    @Override
    public boolean appendEntry(LogEntry entry) {
        return appendEntries(List.of(entry)) == 1;
    }

    /**
     * Entries must begin right after the last one and have no gaps. An overlap is refused like a gap: the engine truncates
     * before it replaces, and overwriting would change an entry that may have been acknowledged.
     */
    @Override
    public synchronized int appendEntries(@Nullable List<LogEntry> entries) {
        if (entries == null || entries.isEmpty() || failure.isUp()) {
            return 0;
        }
        LogBounds before = bounds;
        long next = before.last() + 1;
        for (LogEntry entry : entries) {
            long index = entry.getId().getIndex();
            if (index != next) {
                failure.refuse("an entry with index " + index + " was to be appended where " + next + " is next");
                return 0;
            }
            next++;
        }
        LogBounds after = new LogBounds(before.first(), next - 1);
        try {
            if (!write("appending " + entries.size() + " entries", before, after, entries)) {
                return 0;
            }
        } catch (RuntimeException | Error thrown) {
            // Before the engine sees it (guard G2). It may come from an entry that cannot be encoded.
            failure.refuse(thrown.toString());
            throw thrown;
        }
        for (LogEntry entry : entries) {
            if (isConfiguration(entry)) {
                configurations.add(entry.getId().getIndex());
            }
        }
        last = entries.get(entries.size() - 1);
        bounds = after;
        return entries.size();
    }

    @Override
    public synchronized boolean truncatePrefix(long firstIndexKept) {
        LogBounds after = bounds.from(Math.max(firstIndexKept, bounds.first()));
        return shrink("truncating the log before " + firstIndexKept, after);
    }

    @Override
    public synchronized boolean truncateSuffix(long lastIndexKept) {
        if (lastIndexKept < bounds.first() - 1) {
            return failure.refuse("entries after " + lastIndexKept + " were to be dropped, but the log begins at "
                    + bounds.first() + ": those before it are part of a snapshot and stay");
        }
        return lastIndexKept >= bounds.last()
                ? !failure.isUp()
                : shrink("truncating the log after " + lastIndexKept, bounds.upTo(lastIndexKept));
    }

    /** Empties the log; the next entry will have this index. */
    @Override
    public synchronized boolean reset(long nextLogIndex) {
        if (nextLogIndex < 1) {
            return failure.refuse("the log was to be reset to begin at " + nextLogIndex + "; indexes begin at 1");
        }
        return shrink("resetting the log to begin at " + nextLogIndex, LogBounds.emptyAt(nextLogIndex));
    }

    private boolean shrink(String what, LogBounds after) {
        if (failure.isUp()) {
            return false;
        }
        LogBounds before = bounds;
        last = null;
        bounds = after;
        configurations.headSet(after.first(), false).clear();
        configurations.tailSet(after.last(), false).clear();
        return write(what, before, after, List.of());
    }
}
