package io.raftify.storage.table;

import java.nio.ByteBuffer;
import java.util.List;

/** The rows that could be read from a damaged file, in key order. */
interface SalvagedRows extends Rows.Source {

    /** Whether the row that was returned last is known to be what the file's writer stored last. */
    boolean isCertain();

    /** In key order. Complete once all rows were read. */
    List<KeyGap> gaps();

    /** Whether a range holds whole rows with ascending keys, all above the given one. */
    static boolean areWellFormed(ByteBuffer rows, int from, int to, byte[] above) {
        byte[] previous = above;
        for (int at = from; at < to; at = Row.after(rows, at)) {
            if (to - at < Row.HEADER_BYTES
                    || Row.keyLength(rows, at) == 0
                    || Math.max(0, Row.valueLength(rows, at)) > to - at - Row.HEADER_BYTES - Row.keyLength(rows, at)) {
                return false;
            }
            byte[] key = Row.keyAt(rows, at);
            if (!Keys.isBelow(previous, key) || Keys.table(key) < 1) {
                return false;
            }
            previous = key;
        }
        return true;
    }
}
