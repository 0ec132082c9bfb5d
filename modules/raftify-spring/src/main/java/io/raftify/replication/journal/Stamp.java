package io.raftify.replication.journal;

import io.raftify.replication.journal.Journal.Position;
import org.jspecify.annotations.NullMarked;

/**
 * The key of an entry. It holds everything but the value, so a position can be compared without reading a value. The components and the
 * hashes are part of the stored format.
 *
 * @param command a hash that identifies the command which added the entry
 * @param time of that command, in milliseconds since 1970
 * @param size the estimated bytes of the value
 */
@NullMarked
record Stamp(long number, long mark, long command, long time, long size) {

    /**
     * It does not draw from the command's random numbers, because that would change the numbers that the application gets.
     *
     * @param journal the name that the mark covers; empty below format level 5
     */
    static Stamp after(Position previous, String journal, String commandId, long time, long size) {
        long command = mix(mix(time), commandId);
        return new Stamp(previous.number() + 1, mix(mix(previous.mark() + command), journal), command, time, size);
    }

    private static long mix(long start, String text) {
        long hash = start;
        for (int i = 0; i < text.length(); i++) {
            hash = mix(hash ^ text.charAt(i));
        }
        return hash;
    }

    /** Sorts before every entry with this number, and after every earlier one. */
    static Stamp lowest(long number) {
        return new Stamp(number, Long.MIN_VALUE, Long.MIN_VALUE, Long.MIN_VALUE, Long.MIN_VALUE);
    }

    /** Each step can be reversed, so two different inputs never give the same result. */
    private static long mix(long value) {
        long product = (value ^ (value >>> 32)) * 0x9e3779b97f4a7c15L;
        return product ^ (product >>> 29);
    }

    Position position() {
        return new Position(number, mark);
    }
}
