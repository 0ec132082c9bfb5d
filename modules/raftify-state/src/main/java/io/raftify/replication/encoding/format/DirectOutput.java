package io.raftify.replication.encoding.format;

import io.raftify.replication.encoding.format.DirectForm.UnusualException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Collects the CBOR of one value for a {@link DirectForm}. */
@NullMarked
final class DirectOutput {

    /** Jackson splits a text into chunks from about 4,000 characters on. */
    private static final int MAX_TEXT_LENGTH = 3_000;

    /** Jackson's buffer needs less heap for a large value, because it grows in segments. */
    private static final int MAX_BYTES = 1 << 20;

    private static final int USUAL_BYTES = 256;

    private byte[] bytes;
    private int length;

    DirectOutput() {
        this(USUAL_BYTES);
    }

    /** The buffer grows beyond the expected size if necessary. */
    DirectOutput(int expectedBytes) {
        this.bytes = new byte[expectedBytes];
    }

    void nullable(DirectForm form, @Nullable Object value) throws UnusualException {
        if (value == null) {
            put(DirectForm.NULL);
        } else {
            form.write(value, this);
        }
    }

    void integer(long number) throws UnusualException {
        head(number < 0 ? DirectForm.NEGATIVE : DirectForm.UNSIGNED, number < 0 ? ~number : number);
    }

    /** Uses eight bytes, even if fewer are enough. */
    void wideInteger(long number) throws UnusualException {
        head(number < 0 ? DirectForm.NEGATIVE : DirectForm.UNSIGNED, number < 0 ? ~number : number, Long.BYTES);
    }

    void text(String text) throws UnusualException {
        DirectForm.expect(text.length() <= MAX_TEXT_LENGTH && AnyTextGenerator.isUnicode(text));
        byte[] encoded = text.getBytes(StandardCharsets.UTF_8);
        head(DirectForm.TEXT, encoded.length);
        put(encoded);
    }

    /** Begins an item in the shortest form. The argument is its number or length, and is not negative. */
    void head(int major, long argument) throws UnusualException {
        if (argument < DirectForm.INLINE) {
            put(major | (int) argument);
        } else if (argument <= 0xffff) {
            head(major, argument, argument <= 0xff ? Byte.BYTES : Short.BYTES);
        } else {
            head(major, argument, argument <= 0xffff_ffffL ? Integer.BYTES : Long.BYTES);
        }
    }

    private void head(int major, long argument, int size) throws UnusualException {
        put(major | (DirectForm.INLINE + Integer.numberOfTrailingZeros(size)));
        bigEndian(argument, size);
    }

    void bigEndian(long number, int size) throws UnusualException {
        reserve(size);
        for (int i = size - 1; i >= 0; i--) {
            bytes[length++] = (byte) (number >>> (Byte.SIZE * i));
        }
    }

    void put(int initial) throws UnusualException {
        reserve(1);
        bytes[length++] = (byte) initial;
    }

    void put(byte[] encoded) throws UnusualException {
        reserve(encoded.length);
        System.arraycopy(encoded, 0, bytes, length, encoded.length);
        length += encoded.length;
    }

    private void reserve(int count) throws UnusualException {
        if (count > bytes.length - length) {
            DirectForm.expect(count <= MAX_BYTES - length);
            bytes = Arrays.copyOf(bytes, Math.min(MAX_BYTES, 2 * (length + count)));
        }
    }

    byte[] toByteArray() {
        return Arrays.copyOf(bytes, length);
    }
}
