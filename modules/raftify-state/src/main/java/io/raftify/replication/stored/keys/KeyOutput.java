package io.raftify.replication.stored.keys;

import java.math.BigDecimal;
import java.util.Arrays;

/** Collects the bytes of a key. Each method writes a prefix-free encoding that sorts as its argument does. */
public final class KeyOutput {

    private byte[] bytes = new byte[32];
    private int length;

    public void write(int value) {
        if (length == bytes.length) {
            bytes = Arrays.copyOf(bytes, 2 * length);
        }
        bytes[length++] = (byte) value;
    }

    public void write(byte[] encoded) {
        if (length + encoded.length > bytes.length) {
            bytes = Arrays.copyOf(bytes, Math.max(2 * length, length + encoded.length));
        }
        System.arraycopy(encoded, 0, bytes, length, encoded.length);
        length += encoded.length;
    }

    /** Big-endian, with the sign bit inverted. */
    KeyOutput signed(long value, int width) {
        long shifted = value ^ (1L << (8 * width - 1));
        for (int i = width - 1; i >= 0; i--) {
            write((int) (shifted >> (8 * i)));
        }
        return this;
    }

    /** Each UTF-16 unit plus one, in one to three bytes, then a zero. Unpaired surrogates survive. */
    void text(String text) {
        for (int i = 0; i < text.length(); i++) {
            int unit = text.charAt(i) + 1;
            if (unit >= 0x4000) {
                write(0xc0 | (unit >> 16));
                write(unit >> 8);
            } else if (unit >= 0x80) {
                write(0x80 | (unit >> 8));
            }
            write(unit);
        }
        write(0);
    }

    /** The sign, the decimal exponent, the significant digits and a zero, the last three negated for a negative number. */
    void decimal(BigDecimal number) {
        int sign = number.signum();
        signed(sign, 1);
        if (sign == 0) {
            return;
        }
        String digits = number.unscaledValue().abs().toString();
        signed(sign * ((long) digits.length() - number.scale()), 5);
        int end = digits.length();
        while (digits.charAt(end - 1) == '0') {
            end--;
        }
        for (int i = 0; i < end; i++) {
            signed((long) sign * digits.charAt(i), 1);
        }
        signed(0, 1);
    }

    public byte[] toByteArray() {
        return Arrays.copyOf(bytes, length);
    }
}
