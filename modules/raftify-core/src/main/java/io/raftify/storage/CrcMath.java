package io.raftify.storage;

import java.util.zip.CRC32C;

/** Arithmetic on CRC32C checksums, for reading damaged files. */
public final class CrcMath {

    /** No single bit explains the mismatch. */
    public static final long NOT_FOUND = -1;

    private static final int POLYNOMIAL = 0x82F63B78;

    private CrcMath() {}

    /**
     * Finds the bit whose flip explains a mismatch. Other damage can look the same, so the caller must confirm the result.
     *
     * @param difference the computed checksum XOR the stored one
     * @return eight times the offset of the byte, plus the bit's position from the least significant one; or {@link #NOT_FOUND}
     */
    public static long flippedBit(int difference, long length) {
        int effect = 1;
        for (long bit = length * Byte.SIZE - 1; bit >= 0; bit--) {
            effect = (effect >>> 1) ^ (POLYNOMIAL & -(effect & 1));
            if (effect == difference) {
                return bit;
            }
        }
        return NOT_FOUND;
    }

    /** The checksum of some earlier bytes, of which only the checksum is known, followed by the given ones. */
    public static int extend(int earlier, byte[] bytes, int from) {
        // The JDK cannot resume a checksum, so this computes four bytes that lead to the same register.
        int register = ~earlier;
        for (int i = 0; i < Integer.SIZE; i++) {
            register = register < 0 ? ((register ^ POLYNOMIAL) << 1) | 1 : register << 1;
        }
        CRC32C checksum = new CRC32C();
        for (int shift = 0; shift < Integer.SIZE; shift += Byte.SIZE) {
            checksum.update(~register >>> shift);
        }
        checksum.update(bytes, from, bytes.length - from);
        return (int) checksum.getValue();
    }

    /** Undoes a {@linkplain #flippedBit flip} in the bytes from the given offset on, and returns whether there was one. */
    public static boolean correct(byte[] bytes, int from, int difference) {
        long bit = flippedBit(difference, bytes.length - from);
        if (bit != NOT_FOUND) {
            bytes[from + (int) (bit / Byte.SIZE)] ^= (byte) (1 << (bit % Byte.SIZE));
        }
        return bit != NOT_FOUND;
    }
}
