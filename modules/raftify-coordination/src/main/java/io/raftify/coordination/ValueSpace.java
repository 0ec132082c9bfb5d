package io.raftify.coordination;

import java.util.Comparator;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** A bounded map of strings in the heap that expire by cluster time. It is replicated state, so its limits are part of the log format. */
final class ValueSpace implements ValueRows {

    static final int MAX_ENTRIES = 100_000;
    static final int MAX_CHARACTERS = 32_000_000;
    static final long NEVER = Long.MAX_VALUE;

    private static final int PURGED_PER_WRITE = 16;

    /** Times are in epoch milliseconds. Until {@code reservedUntil}, only {@code member} may swap the value. */
    record Row(String value, String member, long writtenAt, long expiresAt, long reservedUntil) {}

    record Expiry(long expiresAt, long writtenAt, String key) implements Comparable<Expiry> {

        private static final Comparator<Expiry> ORDER = Comparator.comparingLong(Expiry::expiresAt)
                .thenComparingLong(Expiry::writtenAt)
                .thenComparing(Expiry::key);

        @Override
        public int compareTo(Expiry other) {
            return ORDER.compare(this, other);
        }
    }

    private final Map<String, Row> rows = new TreeMap<>();
    private final NavigableSet<Expiry> expiries = new TreeSet<>();
    private long characters;

    @Override
    public @Nullable Row get(String key, long now) {
        Row row = rows.get(key);
        return row != null && row.expiresAt() > now ? row : null;
    }

    Map<String, Row> live(long now) {
        Map<String, Row> live = new TreeMap<>(rows);
        live.values().removeIf(row -> row.expiresAt() <= now);
        return live;
    }

    /** The lowest key, even if its row has expired; null if there is none. */
    @Nullable String firstKey() {
        return rows.isEmpty() ? null : rows.keySet().iterator().next();
    }

    /** Removes a row, and stores it in the target unless it has expired. */
    void move(String key, ValueRows target, long now) {
        Row row = get(key, now);
        if (row != null) {
            target.put(key, row, now, Long.MIN_VALUE);
        }
        remove(key);
    }

    @Override
    public boolean put(String key, Row row, long now, long evictBefore) {
        while (!fits(key, row)) {
            if (!purgeOne(now) && !evictOne(evictBefore)) {
                return false;
            }
        }
        remove(key);
        rows.put(key, row);
        expiries.add(new Expiry(row.expiresAt(), row.writtenAt(), key));
        characters += size(key, row);
        int purged = 0;
        while (purged < PURGED_PER_WRITE && purgeOne(now)) {
            purged++;
        }
        return true;
    }

    @Override
    public void remove(String key) {
        Row row = rows.remove(key);
        if (row != null) {
            expiries.remove(new Expiry(row.expiresAt(), row.writtenAt(), key));
            characters -= size(key, row);
        }
    }

    private boolean fits(String key, Row row) {
        Row old = rows.get(key);
        return (old != null || rows.size() < MAX_ENTRIES)
                && characters - size(key, old) + size(key, row) <= MAX_CHARACTERS;
    }

    private boolean purgeOne(long now) {
        if (expiries.isEmpty() || expiries.first().expiresAt() > now) {
            return false;
        }
        remove(expiries.first().key());
        return true;
    }

    private boolean evictOne(long writtenBefore) {
        Expiry oldest = expiries.ceiling(new Expiry(NEVER, Long.MIN_VALUE, ""));
        if (oldest == null || oldest.writtenAt() >= writtenBefore) {
            return false;
        }
        remove(oldest.key());
        return true;
    }

    private static int size(String key, @Nullable Row row) {
        return row == null ? 0 : key.length() + row.value().length();
    }
}
