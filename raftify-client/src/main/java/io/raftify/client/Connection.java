package io.raftify.client;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** The channel to one member. Thread-safe. */
final class Connection {

    private static final long RECONNECT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final ManagedChannel channel;
    private final AtomicLong lastReconnect = new AtomicLong(System.nanoTime() - RECONNECT_NANOS);

    Connection(ManagedChannel channel) {
        this.channel = channel;
    }

    ManagedChannel channel() {
        return channel;
    }

    /** Overrides gRPC's backoff, which grows to two minutes. */
    void reconnectIfDown() {
        if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE && isReconnectDue()) {
            channel.resetConnectBackoff();
        }
    }

    /** Gives new calls a new connection, since one to a host that vanished looks alive for minutes. Running calls continue. */
    void timedOut() {
        if (channel.getState(false) == ConnectivityState.READY && isReconnectDue()) {
            channel.enterIdle();
        }
    }

    private boolean isReconnectDue() {
        long last = lastReconnect.get();
        long now = System.nanoTime();
        return now - last >= RECONNECT_NANOS && lastReconnect.compareAndSet(last, now);
    }
}
