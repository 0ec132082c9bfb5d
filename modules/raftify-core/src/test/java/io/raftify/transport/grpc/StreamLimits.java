package io.raftify.transport.grpc;

import org.jspecify.annotations.NullMarked;

/** Shows the limits of a receiving member to the tests of its senders. */
@NullMarked
public final class StreamLimits {

    /** The limits only grow with the size of a frame. */
    private static final TransportLimits LOWEST = TransportLimits.forFramesOf(1);

    private StreamLimits() {}

    public static int maxOpenCalls() {
        return LOWEST.maxOpenCalls();
    }

    /** The payloads of that many open calls must have fewer bytes than this. */
    public static long maxOpenPayloadBytes(int calls) {
        return LOWEST.maxOpenBytes() - (long) calls * TransportLimits.costOf(0);
    }
}
