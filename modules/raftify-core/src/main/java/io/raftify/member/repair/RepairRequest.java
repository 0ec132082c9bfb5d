package io.raftify.member.repair;

import com.google.protobuf.ByteString;
import io.raftify.member.common.RepairBlockedException;
import java.nio.ByteBuffer;
import java.time.Duration;

/**
 * The payload of {@link io.raftify.member.common.MemberCall#REPAIR}.
 *
 * @param prepare whether the receiver is to write and verify the snapshot that the caller will need
 * @param freeBytes the disk space that the caller has for that snapshot
 * @param diskId the disk that the caller wants to replace
 */
record RepairRequest(boolean prepare, long freeBytes, String diskId) {

    private static final int HEADER_BYTES = 1 + Long.BYTES;

    ByteString toBytes() {
        ByteBuffer header =
                ByteBuffer.allocate(HEADER_BYTES).put((byte) (prepare ? 1 : 0)).putLong(freeBytes);
        return ByteString.copyFrom(header.flip()).concat(ByteString.copyFromUtf8(diskId));
    }

    static RepairRequest parse(ByteString bytes) throws RepairBlockedException {
        if (bytes.size() <= HEADER_BYTES
                || (bytes.byteAt(0) & ~1) != 0
                || !bytes.substring(HEADER_BYTES).isValidUtf8()) {
            throw new RepairBlockedException("the repair request is malformed");
        }
        ByteBuffer header = bytes.asReadOnlyByteBuffer();
        return new RepairRequest(
                header.get() == 1,
                header.getLong(),
                bytes.substring(HEADER_BYTES).toStringUtf8());
    }

    /** How long the caller waits for the answer. */
    Duration timeout() {
        return prepare ? Duration.ofMinutes(10) : Duration.ofSeconds(10);
    }
}
