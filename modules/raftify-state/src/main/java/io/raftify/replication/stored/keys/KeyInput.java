package io.raftify.replication.stored.keys;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;

/** Reads what {@link KeyOutput} wrote. */
public final class KeyInput {

    /** Whole numbers with more trailing zeros keep an exponent. */
    private static final int MAX_PLAIN_ZEROS = 100;

    private final ByteBuffer bytes;

    public KeyInput(byte[] key) {
        bytes = ByteBuffer.wrap(key);
    }

    public int read() {
        return bytes.get() & 0xff;
    }

    public int position() {
        return bytes.position();
    }

    public long signed(int width) {
        long value = (byte) (read() ^ 0x80);
        for (int i = 1; i < width; i++) {
            value = (value << 8) | read();
        }
        return value;
    }

    public String text() {
        StringBuilder text = new StringBuilder();
        for (int first = read(); first != 0; first = read()) {
            int unit = first < 0x80 ? first : ((first & 0x3f) << 8) | read();
            text.append((char) ((first < 0xc0 ? unit : (unit << 8) | read()) - 1));
        }
        return text.toString();
    }

    BigDecimal decimal() {
        long sign = signed(1);
        if (sign == 0) {
            return BigDecimal.ZERO;
        }
        long exponent = sign * signed(5);
        StringBuilder digits = new StringBuilder();
        for (long digit = signed(1); digit != 0; digit = signed(1)) {
            digits.append((char) (sign * digit));
        }
        int scale = Math.toIntExact(digits.length() - exponent);
        BigDecimal number = new BigDecimal(new BigInteger((sign < 0 ? "-" : "") + digits), scale);
        return scale < 0 && scale >= -MAX_PLAIN_ZEROS ? number.setScale(0) : number;
    }
}
