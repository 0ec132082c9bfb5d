package io.raftify.internal;

import java.time.Instant;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The ids of disks and clusters: UUIDs of version 7, which hold the time of their creation.
 *
 * @since 0.1.0
 */
public final class TimedIds {

    private static final int VERSION = 7;

    private TimedIds() {}

    public static String next() {
        UUID random = UUID.randomUUID();
        long high = (System.currentTimeMillis() << 16) | (VERSION << 12) | (random.getMostSignificantBits() & 0xfff);
        return new UUID(high, random.getLeastSignificantBits()).toString();
    }

    /** Null for any other id, such as one that an earlier release has created. */
    public static @Nullable Instant createdAt(String id) {
        try {
            UUID parsed = UUID.fromString(id);
            return parsed.version() == VERSION ? Instant.ofEpochMilli(parsed.getMostSignificantBits() >>> 16) : null;
        } catch (IllegalArgumentException otherText) {
            return null;
        }
    }
}
