package io.raftify.replication.undo;

/**
 * Overflows the stack at a harmless moment. An overflow inside a write can leave an {@code ArrayDeque} empty or a {@code TreeMap}
 * miscounted, and no note could undo that.
 */
final class Headroom {

    private static final int FRAMES_FOR_A_WRITE = 12;

    /** About 25 KiB once it is compiled, and three times that before. It must fit a stack of 256 KiB. */
    private static final int FRAMES_FOR_MUCH = 200;

    /** Keeps the compiler from removing the computation. Races do not matter. */
    private static long sink;

    private Headroom() {}

    static void requireForWrite() {
        sink = descend(FRAMES_FOR_A_WRITE, sink, sink + 1);
    }

    /** Enough to define a class, or to run any converter that does not recurse. */
    static void requireMuch() {
        sink = descend(FRAMES_FOR_MUCH, sink, sink + 1);
    }

    /** The values live across the call, so that a compiled frame is large too. */
    private static long descend(int frames, long a, long b) {
        if (frames == 0) {
            return a;
        }
        long c = a * b;
        long d = c * a;
        long e = d ^ b;
        long f = e + c;
        long g = f ^ d;
        long h = g + e;
        long i = h ^ f;
        long j = i + g;
        long k = j ^ h;
        long l = k + i;
        long m = l ^ j;
        long n = m + k;
        long o = n ^ l;
        long p = o + m;
        long first = ((((((descend(frames - 1, b, a) ^ c) + d) ^ e) + f) ^ g) + h) ^ i;
        return ((((((first + j) ^ k) + l) ^ m) + n) ^ o) + p;
    }
}
