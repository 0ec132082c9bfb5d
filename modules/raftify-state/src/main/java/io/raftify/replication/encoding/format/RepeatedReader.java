package io.raftify.replication.encoding.format;

import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.ObjectReader;

/**
 * Deserializes many values of one type. It reuses a parser, which takes more memory than a small value does. Thread-safe and
 * reentrant.
 */
@NullMarked
final class RepeatedReader {

    /** Limits what an idle parser retains. A larger value takes more memory than its parser. */
    private static final int MAX_SMALL_BYTES = 1024;

    private final ObjectReader reader;
    private final AtomicReference<@Nullable AnyTextParser> idle = new AtomicReference<>();

    RepeatedReader(ObjectReader reader) {
        this.reader = reader;
    }

    /** As {@link ObjectReader#readValue(byte[])}, except that a value that fails is read twice. */
    Object read(byte[] bytes) {
        if (bytes.length > MAX_SMALL_BYTES) {
            return reader.readValue(bytes);
        }
        AnyTextParser parser = idle.getAndSet(null);
        if (parser == null) {
            parser = (AnyTextParser) reader.createParser(new byte[0]);
        }
        parser.restart(bytes);
        Object value;
        try {
            value = reader.readValue(parser);
        } catch (JacksonException failure) {
            // Only a new parser describes its input correctly. The dropped one has no resource that needs closing.
            return reader.readValue(bytes);
        }
        if (parser.canRestart()) {
            idle.setRelease(parser);
        }
        return value;
    }
}
