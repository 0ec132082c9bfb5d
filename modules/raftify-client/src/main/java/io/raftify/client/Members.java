package io.raftify.client;

import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What the requests of one client share: the connections, the member to try first, the timer and the bounds. Thread-safe. */
final class Members {

    static final int MAX_PENDING_CALLS = 16_384;
    static final long MAX_PENDING_BYTES = 64 << 20;

    private final List<Connection> connections = new ArrayList<>();
    private final AtomicInteger preferred = new AtomicInteger();
    private final Set<Failover<?>> pending = ConcurrentHashMap.newKeySet();
    private final AtomicLong pendingBytes = new AtomicLong();
    private final OncePerSecond leaderSearch = new OncePerSecond();
    private final OncePerSecond reconnect = new OncePerSecond();
    private final @Nullable ClassLoader application = Thread.currentThread().getContextClassLoader();
    private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(
            1,
            task -> {
                Thread thread = new Thread(null, task, "raftify-client-timer", 0, false);
                thread.setContextClassLoader(application);
                thread.setDaemon(true);
                return thread;
            },
            new ThreadPoolExecutor.DiscardPolicy());
    private volatile boolean closed;

    Members(List<String> addresses, ChannelCredentials credentials, Consumer<ManagedChannelBuilder<?>> customizer) {
        if (addresses.isEmpty()) {
            throw new IllegalArgumentException("Name at least one member, as host:port");
        }
        timer.setRemoveOnCancelPolicy(true);
        timer.setKeepAliveTime(10, TimeUnit.SECONDS);
        timer.allowCoreThreadTimeOut(true);
        for (String address : addresses) {
            ManagedChannelBuilder<?> channel = Grpc.newChannelBuilder(address, credentials);
            customizer.accept(channel);
            connections.add(new Connection(channel.build(), this));
        }
    }

    int size() {
        return connections.size();
    }

    Connection get(int index) {
        return connections.get(index);
    }

    List<ManagedChannel> channels() {
        return connections.stream().map(Connection::channel).toList();
    }

    ScheduledExecutorService timer() {
        return timer;
    }

    int preferred() {
        return preferred.get();
    }

    void prefer(int index) {
        preferred.set(index);
    }

    void preferInstead(int failed, int index) {
        preferred.compareAndSet(failed, index);
    }

    /** Asks the other members, with a frame that has no calls, because this one is a follower or is silent. */
    void findLeader(Connection current, Map<String, String> headers) {
        if (leaderSearch.isDue(System.nanoTime())) {
            connections.stream().filter(member -> member != current).forEach(member -> member.probe(headers));
        }
    }

    void foundLeader(Connection leader) {
        prefer(connections.indexOf(leader));
    }

    void reconnectIfDown(long now) {
        if (reconnect.isDue(now)) {
            connections.forEach(Connection::reconnectIfDown);
        }
    }

    /** Counts the request until it is released, even if it is not admitted. */
    boolean admit(Failover<?> request, long bytes) {
        pending.add(request);
        if (bytes == 0) {
            return true;
        }
        long before = pendingBytes.getAndAdd(bytes);
        return pending.size() <= MAX_PENDING_CALLS && (before == 0 || before + bytes <= MAX_PENDING_BYTES);
    }

    void release(Failover<?> request, long bytes) {
        if (pending.remove(request) && bytes != 0) {
            pendingBytes.addAndGet(-bytes);
        }
    }

    boolean isClosed() {
        return closed;
    }

    void close() {
        closed = true;
        pending.forEach(Failover::closed);
        connections.forEach(member -> member.channel().shutdownNow());
        timer.shutdownNow();
    }
}
