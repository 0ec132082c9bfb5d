package io.raftify.coordination;

import io.raftify.coordination.ValueSpace.Row;
import io.raftify.coordination.ValueTable.Space;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/** A view of the stored maps of the {@link ValueTable}: rows without a limit, and an index by expiry. Part of the log format. */
final class StoredValues {

    /** A character takes up to three of the 500 bytes of a stored key. */
    private static final int MAX_PLAIN_KEY_LENGTH = 150;

    private static final int HASHED_KEY_PREFIX_LENGTH = 100;

    record Expiry(long expiresAt, String key) {}

    /** Saves most commands a scan of the index, which would have to skip the entries that were deleted recently. */
    static final class Cursor {

        /** No entry of the index is before this one. Null only if the index is empty. */
        private @Nullable Expiry next;
    }

    private final NavigableMap<String, Row> rows;
    private final NavigableMap<Expiry, Boolean> expiries;
    private final Cursor cursor;

    StoredValues(NavigableMap<String, Row> rows, NavigableMap<Expiry, Boolean> expiries, Cursor cursor) {
        this.rows = rows;
        this.expiries = expiries;
        this.cursor = cursor;
    }

    ValueRows of(Space space) {
        return new SpaceRows(space);
    }

    /** Deletes up to this many expired rows. */
    void purge(long now, int limit) {
        Expiry next = cursor.next;
        if (next == null || next.expiresAt() > now) {
            return;
        }
        next = expiries.ceilingKey(next);
        for (int purged = 0; purged < limit && next != null && next.expiresAt() <= now; purged++) {
            rows.remove(next.key());
            expiries.remove(next);
            next = expiries.higherKey(next);
        }
        cursor.next = next;
    }

    /** Whether a row may have expired by this time and still be stored. */
    boolean mayHaveExpired(long time) {
        Expiry next = cursor.next;
        return next != null && next.expiresAt() <= time;
    }

    private void reindex(String key, @Nullable Row old, long expiresAt) {
        long before = old == null ? ValueSpace.NEVER : old.expiresAt();
        if (before == expiresAt) {
            return;
        }
        if (before != ValueSpace.NEVER) {
            expiries.remove(new Expiry(before, key));
        }
        if (expiresAt != ValueSpace.NEVER) {
            expiries.put(new Expiry(expiresAt, key), true);
            Expiry next = cursor.next;
            if (next == null || expiresAt <= next.expiresAt()) {
                cursor.next = new Expiry(expiresAt, "");
            }
        }
    }

    /** A hashed key is longer than every plain one, so the two kinds cannot collide. */
    private static String storedKey(Space space, String key) {
        return space.name().charAt(0)
                + (key.length() <= MAX_PLAIN_KEY_LENGTH ? key : key.substring(0, HASHED_KEY_PREFIX_LENGTH) + hash(key));
    }

    private static String hash(String key) {
        // Not through a charset, which would replace unpaired surrogates.
        ByteBuffer units = ByteBuffer.allocate(Character.BYTES * key.length());
        units.asCharBuffer().put(key);
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(units.array()));
        } catch (NoSuchAlgorithmException missing) {
            throw new IllegalStateException("Every Java runtime must have SHA-256.", missing);
        }
    }

    private final class SpaceRows implements ValueRows {

        private final Space space;

        SpaceRows(Space space) {
            this.space = space;
        }

        @Override
        public @Nullable Row get(String key, long now) {
            Row row = rows.get(storedKey(space, key));
            return row != null && row.expiresAt() > now ? row : null;
        }

        @Override
        public boolean put(String key, Row row, long now, long evictBefore) {
            String stored = storedKey(space, key);
            reindex(stored, rows.put(stored, row), row.expiresAt());
            return true;
        }

        @Override
        public void remove(String key) {
            String stored = storedKey(space, key);
            reindex(stored, rows.remove(stored), ValueSpace.NEVER);
        }
    }
}
