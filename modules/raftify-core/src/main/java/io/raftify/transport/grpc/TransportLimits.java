package io.raftify.transport.grpc;

/**
 * Every bound of the transport in one place; times are in milliseconds.
 *
 * @param maxPayloadBytes of one call or answer
 * @param maxOpenCalls calls of one peer that have no answer yet; beyond it nothing more is read
 */
record TransportLimits(int maxPayloadBytes, int maxOpenCalls) {

    /** For the TCP connection. */
    static final int CONNECT_MILLIS = 2_000;

    /** From dialling until the peer has been checked, connecting and TLS included. */
    static final long HANDSHAKE_MILLIS = 3_000;

    /** Before each attempt to connect again: so short that no call and no sign of a peer needs to hasten it. */
    static final long SHORTEST_PAUSE_MILLIS = 100;

    static final long LONGEST_PAUSE_MILLIS = 300;

    /** Of silence before a peer is asked for a sign of life; gRPC allows 10 s and more. */
    static final long KEEP_ALIVE_MILLIS = 10_000;

    /** To give that sign before the connection counts as dead. */
    static final long KEEP_ALIVE_TIMEOUT_MILLIS = 5_000;

    /** For ending the server and the threads, each. */
    static final long CLOSE_MILLIS = 2_000;

    /** For throughput over distance: 4 MiB are 50 MB/s at 80 ms. */
    static final int FLOW_CONTROL_WINDOW = 4 << 20;

    /** Enough to keep a connection busy, little enough that what has to wait does so where it is counted. */
    static final int ON_READY_THRESHOLD = 256 << 10;

    /** A refusal is for people: what is longer is cut. */
    static final int LONGEST_REFUSAL = 1024;

    /** What a frame has beside its payload: ids, kind, timeout, tags and lengths need less than half of it. */
    private static final int FRAME_OVERHEAD = 128;

    /** Calls or answers share a frame up to this {@link #costOf cost}. */
    private static final int SHARED_FRAME = 64 << 10;

    /** Calls or answers in one frame. */
    static final int MOST_IN_FRAME = SHARED_FRAME / FRAME_OVERHEAD;

    /** Whether calls or answers that cost so much together may share a frame. */
    static boolean shareFrame(long cost, int peerTakesBytes) {
        return cost <= Math.min(SHARED_FRAME, peerTakesBytes);
    }

    static TransportLimits forFramesOf(int maxFrameSize) {
        return new TransportLimits(maxFrameSize, 4096);
    }

    /** What gRPC refuses before it allocates room for it. */
    int maxMessageBytes() {
        return (int) Math.min(Integer.MAX_VALUE, (long) maxPayloadBytes + FRAME_OVERHEAD);
    }

    /** Of what waits to be written to one peer. */
    long maxWaitingBytes() {
        return Math.max(16L << 20, 2L * maxPayloadBytes);
    }

    /** Of one peer's calls that have no answer yet, and of answers that it has not read; beyond it nothing more is read. */
    long maxOpenBytes() {
        return Math.max(64L << 20, 4L * maxPayloadBytes);
    }

    /** What a call or answer costs while it waits: without the overhead, empty ones would not be bounded. */
    static int costOf(int payloadBytes) {
        return payloadBytes + FRAME_OVERHEAD;
    }
}
