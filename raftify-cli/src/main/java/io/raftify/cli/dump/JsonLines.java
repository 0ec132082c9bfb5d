package io.raftify.cli.dump;

import java.io.IOException;
import java.io.Writer;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes plain values as one JSON text per line. Jackson's generator cannot escape an unpaired surrogate, which UTF-8 cannot hold,
 * without escaping the paired ones too.
 */
final class JsonLines {

    private static final int BUFFER_CHARS = 32 << 10;

    private final Writer target;
    private final StringBuilder buffer = new StringBuilder();

    JsonLines(Writer target) {
        this.target = target;
    }

    void line(Object value) {
        write(value);
        buffer.append('\n');
    }

    void flush() {
        try {
            target.append(buffer).flush();
            buffer.setLength(0);
        } catch (IOException failed) {
            throw new OutputException(failed);
        }
    }

    private void write(@Nullable Object value) {
        if (buffer.length() >= BUFFER_CHARS) {
            flush();
        }
        if (value instanceof String text) {
            writeText(text);
        } else if (value instanceof Map<?, ?> members) {
            writeObject(members);
        } else if (value instanceof Iterable<?> elements) {
            writeArray(elements.iterator());
        } else if (value instanceof Iterator<?> elements) {
            writeArray(elements);
        } else if (value instanceof Supplier<?> later) {
            write(later.get());
        } else if (value instanceof byte[] bytes) {
            buffer.append('"').append(Base64.getEncoder().encodeToString(bytes)).append('"');
        } else if (value == null || value instanceof Boolean || isJsonNumber(value)) {
            buffer.append(value);
        } else {
            writeText(value.toString());
        }
    }

    private static boolean isJsonNumber(Object value) {
        return value instanceof Number number
                && (!(number instanceof Double || number instanceof Float) || Double.isFinite(number.doubleValue()));
    }

    private void writeObject(Map<?, ?> members) {
        String separator = "";
        buffer.append('{');
        for (Map.Entry<?, ?> member : members.entrySet()) {
            buffer.append(separator);
            writeText(String.valueOf(member.getKey()));
            buffer.append(':');
            write(member.getValue());
            separator = ",";
        }
        buffer.append('}');
    }

    private void writeArray(Iterator<?> elements) {
        buffer.append('[');
        for (String separator = ""; elements.hasNext(); separator = ",") {
            buffer.append(separator);
            write(elements.next());
        }
        buffer.append(']');
    }

    private void writeText(String text) {
        buffer.append('"');
        for (int at = 0; at < text.length(); ) {
            int point = text.codePointAt(at);
            at += Character.charCount(point);
            if (point == '"' || point == '\\') {
                buffer.append('\\').append((char) point);
            } else if (point == '\n') {
                buffer.append("\\n");
            } else if (needsEscape(point)) {
                buffer.append("\\u").append(HexFormat.of().toHexDigits((char) point));
            } else {
                buffer.appendCodePoint(point);
            }
        }
        buffer.append('"');
    }

    /** Includes the characters that separate lines or reorder text on a terminal. */
    private static boolean needsEscape(int point) {
        return Character.isISOControl(point)
                || (point >= 0x2028 && point <= 0x202e)
                || (point >= 0x2066 && point <= 0x2069)
                || (point >= Character.MIN_SURROGATE && point <= Character.MAX_SURROGATE);
    }
}
