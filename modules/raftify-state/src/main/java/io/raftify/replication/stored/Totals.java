package io.raftify.replication.stored;

import io.raftify.replication.hash.Sha256;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import org.jspecify.annotations.Nullable;

/** The number, size and digest of a table's rows. The digest is a sum of row hashes, so a change updates it in constant time. */
record Totals(long rows, long bytes, long high, long low) {

    static final Totals EMPTY = new Totals(0, 0, 0, 0);

    private static final ThreadLocal<MessageDigest> SHA = ThreadLocal.withInitial(Sha256::begin);

    Totals plus(byte[] key, byte @Nullable [] value) {
        return add(1, key, value);
    }

    Totals minus(byte[] key, byte @Nullable [] value) {
        return add(-1, key, value);
    }

    private Totals add(long sign, byte[] key, byte @Nullable [] value) {
        if (value == null) {
            return this;
        }
        MessageDigest sha = SHA.get();
        sha.reset();
        sha.update(key);
        ByteBuffer hash = ByteBuffer.wrap(sha.digest(value));
        return new Totals(
                rows + sign,
                bytes + sign * (key.length + value.length),
                high + sign * hash.getLong(),
                low + sign * hash.getLong());
    }

    byte[] toBytes() {
        return ByteBuffer.allocate(4 * Long.BYTES)
                .putLong(rows)
                .putLong(bytes)
                .putLong(high)
                .putLong(low)
                .array();
    }

    static Totals read(DataInputStream in) throws IOException {
        return new Totals(in.readLong(), in.readLong(), in.readLong(), in.readLong());
    }
}
