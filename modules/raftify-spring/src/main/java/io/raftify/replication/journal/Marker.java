package io.raftify.replication.journal;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import io.raftify.replication.journal.Journal.Position;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Base64;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Stands in place of a position while a batch is inserted. Its text holds both ends of the batch, so that any member can explain a marker
 * that was left behind. Random bytes fill the text up to 40 characters, and tell the attempts apart. The text is part of the stored format.
 */
@NullMarked
record Marker(Position from, Position to) {

    private static final String PREFIX = "?";
    private static final int BYTES = 29;

    /** Each call returns another text. */
    String newText() {
        byte[] bytes = new byte[BYTES];
        ThreadLocalRandom.current().nextBytes(bytes);
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        try {
            out.writeUInt64NoTag(from.number());
            out.writeFixed64NoTag(from.mark());
            out.writeUInt64NoTag(to.number() - from.number());
            out.writeFixed64NoTag(to.mark());
        } catch (IOException tooLarge) {
            throw new UncheckedIOException("No batch leads from " + from + " to " + to + ".", tooLarge);
        }
        return PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    /** Returns null if the text is no marker. */
    static @Nullable Marker parse(String text) {
        if (!text.startsWith(PREFIX)) {
            return null;
        }
        try {
            CodedInputStream in =
                    CodedInputStream.newInstance(Base64.getUrlDecoder().decode(text.substring(PREFIX.length())));
            Position from = new Position(in.readUInt64(), in.readFixed64());
            return new Marker(from, new Position(from.number() + in.readUInt64(), in.readFixed64()));
        } catch (IOException | IllegalArgumentException damaged) {
            return null;
        }
    }
}
