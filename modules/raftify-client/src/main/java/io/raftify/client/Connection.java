package io.raftify.client;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.raftify.client.wire.Answer;
import io.raftify.client.wire.Invocation;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The channel to one member, and its shared streams: one for each set of headers. Thread-safe. */
final class Connection {

    static final int MAX_STREAMS = 32;

    private static final long REFUSAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final ManagedChannel channel;
    private final Members members;
    private final OncePerSecond replacement = new OncePerSecond();

    /** The least recently used first. Guarded by itself. */
    private final Map<Map<String, String>, CallStream> streams = new LinkedHashMap<>(4, 0.75f, true);

    private volatile long lastAnswer = System.nanoTime();
    private volatile long lastRefusal = System.nanoTime() - REFUSAL_NANOS;

    Connection(ManagedChannel channel, Members members) {
        this.channel = channel;
        this.members = members;
    }

    ManagedChannel channel() {
        return channel;
    }

    String answered(Throwable failure) {
        return channel.authority() + " answered " + failure.getMessage();
    }

    /** Sends a call in a stream, and returns what cancels it. */
    Runnable send(Invocation call, Map<String, String> headers, Failover<Answer>.Attempt attempt) {
        boolean shared = CallStream.canShare(call, attempt);
        while (true) {
            CallStream stream = shared ? stream(headers) : new CallStream(this, headers, false, members.timer());
            Runnable cancel = stream.send(call, attempt);
            if (cancel != null) {
                return cancel;
            }
        }
    }

    void probe(Map<String, String> headers) {
        if (!refusesStreams()) {
            stream(headers).probe();
        }
    }

    private CallStream stream(Map<String, String> headers) {
        CallStream stream;
        CallStream evicted = null;
        synchronized (streams) {
            stream = streams.get(headers);
            if (stream == null || stream.isRetired()) {
                stream = new CallStream(this, headers, true, members.timer());
                streams.put(headers, stream);
                if (streams.size() > MAX_STREAMS) {
                    evicted = streams.remove(streams.keySet().iterator().next());
                }
            }
        }
        if (evicted != null) {
            evicted.retire();
        }
        return stream;
    }

    void forget(Map<String, String> headers, CallStream stream) {
        synchronized (streams) {
            streams.remove(headers, stream);
        }
    }

    void received(Map<String, String> headers, boolean leader, boolean probe) {
        lastAnswer = System.nanoTime();
        if (leader && probe) {
            members.foundLeader(this);
        } else if (!leader && !probe) {
            findLeaderElsewhere(headers);
        }
    }

    void findLeaderElsewhere(Map<String, String> headers) {
        members.findLeader(this, headers);
    }

    void refusedStream() {
        lastRefusal = System.nanoTime();
    }

    boolean refusesStreams() {
        return System.nanoTime() - lastRefusal < REFUSAL_NANOS;
    }

    /** Overrides gRPC's backoff, which grows to two minutes. */
    void reconnectIfDown() {
        if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
            channel.resetConnectBackoff();
        }
    }

    /** Gives new calls a new connection, since one to a host that vanished looks alive for minutes. Running calls continue. */
    void timedOut(long begun) {
        if (lastAnswer - begun < 0
                && channel.getState(false) == ConnectivityState.READY
                && replacement.isDue(System.nanoTime())) {
            channel.enterIdle();
            List<CallStream> open;
            synchronized (streams) {
                open = List.copyOf(streams.values());
            }
            open.forEach(CallStream::retire);
        }
    }
}
