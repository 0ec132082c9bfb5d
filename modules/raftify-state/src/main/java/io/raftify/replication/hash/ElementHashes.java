package io.raftify.replication.hash;

import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A hash of many elements that does not depend on their order: the sum, modulo 2<sup>128</sup>, of the first 128 bits of
 * each element's SHA-256, and how many there are. To be written an element's bytes, then told that it ends.
 */
public final class ElementHashes extends HashedOutput {

    private record Element(long high, long low) {}

    /** Null if equal elements count each time. */
    private final @Nullable Set<Element> ended;

    private final ByteBuffer hash = ByteBuffer.allocate(Sha256.BYTES);
    private long count;
    private long high;
    private long low;

    public ElementHashes() {
        this(null);
    }

    private ElementHashes(@Nullable Set<Element> ended) {
        this.ended = ended;
    }

    /** Counts equal elements once. */
    public static ElementHashes distinct() {
        return new ElementHashes(new HashSet<>());
    }

    public void endElement() {
        wholeHashInto(hash.array());
        long moreHigh = hash.getLong(0);
        long moreLow = hash.getLong(Long.BYTES);
        if (ended != null && !ended.add(new Element(moreHigh, moreLow))) {
            return;
        }
        low += moreLow;
        high += moreHigh + (Long.compareUnsigned(low, moreLow) < 0 ? 1 : 0);
        count++;
    }

    /** Of the elements that have ended. */
    public byte[] sum() {
        return ByteBuffer.allocate(3 * Long.BYTES)
                .putLong(count)
                .putLong(high)
                .putLong(low)
                .array();
    }
}
