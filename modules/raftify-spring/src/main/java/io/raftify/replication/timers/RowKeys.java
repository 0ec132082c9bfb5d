package io.raftify.replication.timers;

import com.google.protobuf.ByteString;
import io.raftify.replication.hash.Sha256;
import io.raftify.replication.wire.TaskRow;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** The stored forms of a row's key, which is any Java string and so need not be valid Unicode. */
final class RowKeys {

    private static final byte TEXT = 0;
    private static final byte HASH = 1;

    private RowKeys() {}

    /** Whether UTF-8 cannot hold the key, because it has half of a surrogate pair. */
    static boolean needsHash(String key) {
        return key.codePoints().anyMatch(point -> Character.getType(point) == Character.SURROGATE);
    }

    /** The key under which a table holds the row. */
    static byte[] inTable(String key) {
        boolean hashed = needsHash(key);
        byte[] content =
                hashed ? Sha256.begin().digest(toUtf16(key).toByteArray()) : key.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(1 + content.length)
                .put(hashed ? HASH : TEXT)
                .put(content)
                .array();
    }

    static String fromTable(byte[] inTable, TaskRow row) {
        return inTable[0] == HASH
                ? fromUtf16(row.getKey())
                : new String(inTable, 1, inTable.length - 1, StandardCharsets.UTF_8);
    }

    static ByteString toUtf16(String key) {
        ByteBuffer bytes = ByteBuffer.allocate(Character.BYTES * key.length());
        bytes.asCharBuffer().put(key);
        return ByteString.copyFrom(bytes);
    }

    static String fromUtf16(ByteString bytes) {
        return bytes.asReadOnlyByteBuffer().asCharBuffer().toString();
    }
}
