package io.raftify.replication.encoding.format;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** How {@link DirectValues} writes and reads the values of one declared type. Thread-safe. */
@NullMarked
interface DirectForm {

    // The major types and some initial bytes of RFC 8949.
    int UNSIGNED = 0x00;
    int NEGATIVE = 0x20;
    int BYTES = 0x40;
    int TEXT = 0x60;
    int ARRAY = 0x80;
    int OPEN_MAP = 0xbf;
    int DECIMAL = 0xc4;
    int FALSE = 0xf4;
    int TRUE = 0xf5;
    int NULL = 0xf6;
    int BREAK = 0xff;

    /** Smaller arguments are part of the initial byte; 24 to 27 announce 1, 2, 4 or 8 more bytes. */
    int INLINE = 24;

    /** The value can have any class, because nothing enforces type arguments. */
    void write(Object value, DirectOutput out) throws UnusualException;

    Object read(DirectInput in) throws UnusualException;

    /** Leaves a value or its bytes to Jackson. It is no error, so it has no stack trace. */
    final class UnusualException extends Exception {

        private static final long serialVersionUID = 1L;

        UnusualException() {
            super(null, null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
        }
    }

    static void expect(boolean usual) throws UnusualException {
        if (!usual) {
            throw new UnusualException();
        }
    }

    static <T> T present(@Nullable T value) throws UnusualException {
        if (value == null) {
            throw new UnusualException();
        }
        return value;
    }
}
