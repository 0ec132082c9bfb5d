package io.raftify.storage.file;

import java.nio.ByteBuffer;

/** Classifies the bytes that follow the last intact frame of a log file. */
enum LogTail {
    /** Only the zeros that a file is extended with. */
    EMPTY,

    /** Consistent with a write that was interrupted, and therefore never acknowledged. */
    TORN,

    /** A frame that was written completely and changed afterwards. */
    DAMAGED;

    private static final int SECTOR = 512;

    /** Classifies the content from {@code at} on, where frame {@code expected} would begin. */
    static LogTail of(ByteBuffer content, int at, long expected) {
        if (isZero(content, at, content.limit())) {
            return EMPTY;
        }
        int length = declaredLength(content, at, expected);
        if (length > content.limit() - at) {
            return TORN;
        }
        int firstNonZero = at + Long.numberOfLeadingZeros(expected) / Byte.SIZE;
        // The frame's own payload is skipped: a command may contain bytes that look like a frame.
        boolean damaged = (length > 0 && isComplete(content, firstNonZero, at + length))
                || hasLaterFrame(content, at + length, expected);
        return damaged ? DAMAGED : TORN;
    }

    /** The frame's length according to its header, in which one bit may be flipped; 0 if unknown. */
    private static int declaredLength(ByteBuffer content, int at, long expected) {
        for (int bit = -1; bit < Frame.HEADER * Byte.SIZE; bit++) {
            byte[] bytes = new byte[Frame.HEADER];
            content.get(at, bytes, 0, Math.min(bytes.length, content.limit() - at));
            if (bit >= 0) {
                bytes[bit / Byte.SIZE] = (byte) (bytes[bit / Byte.SIZE] ^ (1 << (bit % Byte.SIZE)));
            }
            ByteBuffer header = ByteBuffer.wrap(bytes);
            if (Frame.headerNumber(header, 0) == expected) {
                return Math.max(0, Frame.end(header, 0));
            }
        }
        return 0;
    }

    /** Frames are written over zeros, so an interrupted write leaves zeros at its end or in one of its sectors. */
    private static boolean isComplete(ByteBuffer content, int from, int to) {
        for (int sector = from - from % SECTOR; sector < to; sector += SECTOR) {
            if (isZero(content, Math.max(from, sector), Math.min(to, sector + SECTOR))) {
                return false;
            }
        }
        return content.get(to - 1) != 0;
    }

    /** A frame is written only after its predecessor was synced. */
    private static boolean hasLaterFrame(ByteBuffer content, int from, long expected) {
        long highest = expected + content.limit() / Frame.HEADER;
        for (int at = from; at <= content.limit() - Frame.HEADER; at++) {
            long number = content.getLong(at);
            if (number > expected && number <= highest && Frame.headerNumber(content, at) == number) {
                return true;
            }
        }
        return false;
    }

    private static boolean isZero(ByteBuffer content, int from, int to) {
        for (int at = from; at < to; at++) {
            if (content.get(at) != 0) {
                return false;
            }
        }
        return true;
    }
}
