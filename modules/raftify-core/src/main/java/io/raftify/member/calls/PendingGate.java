package io.raftify.member.calls;

/** Counts what is in flight, by number and by bytes, and refuses what goes beyond. */
final class PendingGate {

    private final int maxCount;
    private final long maxBytes;
    private int count;
    private long bytes;
    private volatile boolean refusedForCount;
    private volatile boolean refusedForBytes;

    PendingGate(int maxCount, long maxBytes) {
        this.maxCount = maxCount;
        this.maxBytes = maxBytes;
    }

    /** Whether there was room; if so, {@link #leave} must follow exactly once. One alone always has room. */
    synchronized boolean enter(int size) {
        if (count >= maxCount) {
            refusedForCount = true;
            return false;
        }
        if (count > 0 && bytes + size > maxBytes) {
            refusedForBytes = true;
            return false;
        }
        count++;
        bytes += size;
        return true;
    }

    synchronized void leave(int size) {
        count--;
        bytes -= size;
    }

    synchronized int count() {
        return count;
    }

    /** Whether the limit on the number has refused a call, and is now in its last tenth. */
    boolean isShortOfPlaces() {
        return refusedForCount && count() > maxCount - maxCount / 10;
    }

    /** Whether the limit on the bytes has refused a call, and is now in its last tenth. */
    boolean isShortOfBytes() {
        return refusedForBytes && bytes() > maxBytes - maxBytes / 10;
    }

    private synchronized long bytes() {
        return bytes;
    }

    void forgetRefusals() {
        if (refusedForCount || refusedForBytes) {
            refusedForCount = false;
            refusedForBytes = false;
        }
    }

    @Override
    public synchronized String toString() {
        return count + " of at most " + maxCount + ", " + bytes + " bytes of at most " + maxBytes;
    }
}
