package io.raftify.replication.replay;

import com.google.protobuf.ByteString;
import io.raftify.node.StateSnapshot;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A copy of a small state, kept beside the digests. A version whose field types differ cannot compare digests, but it can
 * read this copy into its own types, as it would a snapshot.
 *
 * <p>An idle member saves such a copy. It saves none of a state over 1 MiB or 16,000 values, with over 256 KiB in stored maps, or with a
 * {@code StreamedState}. After a change of type, a replay without a current copy cannot be verified, and counts as one that differs.
 *
 * @param index the entry after which it was taken
 */
public record RecordedState(long index, ByteString image) {

    private static final Logger log = LoggerFactory.getLogger(RecordedState.class);

    private static final int MAX_BYTES = 1 << 20;

    /** Serializes a captured state; empty if it is too large. */
    public static Optional<RecordedState> of(long index, StateSnapshot captured) {
        ByteString.Output image = ByteString.newOutput();
        try {
            captured.writeTo(new FilterOutputStream(image) {
                @Override
                public void write(byte[] bytes, int offset, int length) throws IOException {
                    if (length > MAX_BYTES - image.size()) {
                        throw new IOException("Larger than " + MAX_BYTES + " bytes");
                    }
                    image.write(bytes, offset, length);
                }
            });
            return Optional.of(new RecordedState(index, image.toByteString()));
        } catch (IOException | RuntimeException notCopied) {
            log.debug("The state after entry {} is not copied", index, notCopied);
            return Optional.empty();
        }
    }

    byte[] toBytes() {
        byte[] payload = ByteBuffer.allocate(Long.BYTES + image.size())
                .putLong(index)
                .put(image.asReadOnlyByteBuffer())
                .array();
        return Segment.frame(payload, payload.length);
    }

    /** Null if the file is missing or damaged. */
    static @Nullable RecordedState read(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            ByteBuffer payload = ByteBuffer.wrap(Segment.payload(ByteBuffer.wrap(in.readNBytes(2 * MAX_BYTES))));
            return new RecordedState(payload.getLong(), ByteString.copyFrom(payload));
        } catch (IOException | BufferUnderflowException unusable) {
            log.debug("There is no usable copy of the state in {}", file, unusable);
            return null;
        }
    }
}
