package io.raftify.client;

import io.grpc.ChannelCredentials;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannelBuilder;
import io.raftify.client.threads.CallPool;
import io.raftify.client.wire.MemberInfo;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** What the requests of one client share: the addresses, the one to try first, the timer and the bounds. Thread-safe. */
final class Members {

    static final int MAX_PENDING_CALLS = 16_384;
    static final long MAX_PENDING_BYTES = 64 << 20;

    /** This many queries are admitted even if commands have used up the number of calls. */
    private static final int RESERVED_QUERIES = 1_024;

    private static final System.Logger log = System.getLogger(Members.class.getName());

    private static final int MAX_LEARNED = 32;
    private static final long REFRESH_SECONDS = 30;
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final Pattern LOOPBACK =
            Pattern.compile("(?i)(dns:///)?(localhost|127(\\.\\d{1,3}){3}|\\[[0:]+1]):\\d+");
    private static final Pattern HOST_AND_PORT = Pattern.compile("([\\w.-]+|\\[[\\p{XDigit}:.]+]):\\d+");

    private final ClientOptions options;
    private final ChannelCredentials credentials;
    private final Consumer<ManagedChannelBuilder<?>> customizer;
    private final ClusterBinding cluster;
    private final ClientSessions sessions = new ClientSessions();
    private final RetryBudget retryBudget = new RetryBudget(System.nanoTime());
    private final List<Connection> listed;
    private final AtomicReference<Connection> preferred;
    private final int followerChoice = ThreadLocalRandom.current().nextInt(Integer.MAX_VALUE);
    private final Set<Failover<?>> pending = ConcurrentHashMap.newKeySet();
    private final AtomicLong pendingBytes = new AtomicLong();
    private final AtomicInteger pendingQueries = new AtomicInteger();
    private final OncePerSecond leaderSearch = new OncePerSecond();
    private final OncePerSecond search = new OncePerSecond();
    private final AtomicBoolean fellBack = new AtomicBoolean();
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

    private volatile List<String> advertised = List.of();

    /** The listed addresses, and then the learned ones. */
    private volatile List<Connection> all;

    private volatile @Nullable Consumer<Connection> idleProbe;
    private volatile Pulse lastReporter = new Pulse();
    private volatile boolean closed;

    Members(
            List<String> addresses,
            ChannelCredentials credentials,
            Consumer<ManagedChannelBuilder<?>> customizer,
            ClientOptions options) {
        if (addresses.isEmpty()) {
            throw new IllegalArgumentException("Name at least one member, as host:port");
        }
        timer.setRemoveOnCancelPolicy(true);
        timer.setKeepAliveTime(10, TimeUnit.SECONDS);
        timer.allowCoreThreadTimeOut(true);
        this.options = options;
        this.credentials = credentials;
        this.customizer = customizer;
        this.cluster = new ClusterBinding(options);
        this.listed = addresses.stream()
                .map(address -> new Connection(address, true, this, credentials, customizer))
                .toList();
        this.all = listed;
        this.preferred = new AtomicReference<>(listed.get(0));
    }

    /** Lets an idle client keep its learned addresses current. */
    void probeWhenIdle(Consumer<Connection> probe) {
        idleProbe = probe;
    }

    List<Connection> listed() {
        return listed;
    }

    /**
     * The addresses for calls. Learned ones are a last resort, because the listed ones may lead through a proxy on purpose. They get
     * no calls while a listed address leads to another cluster.
     */
    List<Connection> usable() {
        return anyListed(Connection::leadsElsewhere) ? listed : probed();
    }

    /** The addresses to ask for reports. Even unusable ones show whether the client's cluster still runs, or was replaced. */
    List<Connection> probed() {
        return anyListed(Connection::isHealthy) ? listed : all;
    }

    /** Every call asks this, so it uses no stream. */
    private boolean anyListed(Predicate<Connection> condition) {
        for (Connection member : listed) {
            if (condition.test(member)) {
                return true;
            }
        }
        return false;
    }

    /** Logs when requests leave the listed addresses. */
    void using(Connection member) {
        if (member.isListed()) {
            if (member.isHealthy() && fellBack.get()) {
                fellBack.set(false);
            }
        } else if (!fellBack.getAndSet(true)) {
            log.log(
                    System.Logger.Level.WARNING,
                    "No listed address works, so this client now also calls " + member.address()
                            + " and other addresses that the members have advertised. Check "
                            + listed.stream().map(Connection::address).toList()
                            + ", and turn off raftify.client.discovery if calls must not bypass a proxy.");
        }
    }

    ClusterBinding cluster() {
        return cluster;
    }

    RetryBudget retryBudget() {
        return retryBudget;
    }

    ClientSessions sessions() {
        return sessions;
    }

    ScheduledExecutorService timer() {
        return timer;
    }

    /** See {@link ClusterBinding#refusal}. */
    @Nullable String refusal(Connection from, MemberInfo report) {
        int replacements = cluster.replacements();
        String refusal = cluster.refusal(
                report,
                from.isListed(),
                () -> all.stream().filter(other -> !other.equals(from)).toList(),
                listed.size());
        if (cluster.replacements() != replacements) {
            // A proxy may leave open streams with the former cluster.
            all.forEach(Connection::retireStreams);
        }
        return refusal;
    }

    /** A client keeps to one follower, so that its slow queries hold up only one. */
    Connection first(boolean query) {
        Connection usual = preferred();
        if (!query || !(options.queriesOnFollowers || usual.lastReport().getBehind())) {
            return usual;
        }
        List<Connection> followers = usable().stream()
                .filter(member -> member.isHealthy()
                        && isVerified(member)
                        && !member.lastReport().getLeader()
                        && !member.lastReport().getBehind())
                .toList();
        if (followers.stream().anyMatch(member -> member.link().info() != null)) {
            // One that has not reported may be the leader.
            followers = followers.stream()
                    .filter(member -> member.link().info() != null)
                    .toList();
        }
        return followers.isEmpty() ? usual : followers.get(followerChoice % followers.size());
    }

    /** Returns the next address that passes the test, which may be the same one; null if there is none. */
    @Nullable Connection after(Connection previous, Predicate<Connection> test) {
        List<Connection> order = new ArrayList<>(usable());
        Collections.rotate(order, -order.indexOf(previous) - 1);
        return order.stream()
                .filter(Members::isVerified)
                .filter(test)
                .findFirst()
                .orElse(null);
    }

    /** A learned address gets calls only once a member of the cluster has answered there. */
    private static boolean isVerified(Connection member) {
        return member.isListed() || (member.isHealthy() && member.link().info() != null);
    }

    private Connection preferred() {
        Connection usual = Objects.requireNonNull(preferred.get());
        if (usual.isListed() || usable().contains(usual)) {
            return usual;
        }
        Connection next =
                listed.stream().filter(Connection::isHealthy).findFirst().orElse(listed.get(0));
        preferInstead(usual, next);
        return next;
    }

    void prefer(Connection member) {
        preferred.set(member);
    }

    void preferInstead(Connection failed, Connection next) {
        preferred.compareAndSet(failed, next);
    }

    /** Asks the other members, with a frame that has no calls, because this one is a follower or is silent. */
    void findLeader(Connection current, Map<String, String> headers) {
        if (current.equals(preferred()) && leaderSearch.isDue(System.nanoTime())) {
            usable().stream().filter(member -> !member.equals(current)).forEach(member -> member.probe(headers));
        }
    }

    void foundLeader(Connection leader) {
        if (usable().contains(leader)) {
            prefer(leader);
        }
    }

    /** Reconnects, and asks the addresses that would otherwise never be heard from. To be called while the client is in use. */
    void maintain(long now, Consumer<Connection> probe) {
        for (Connection member : all) {
            member.reconnectIfDown(now);
        }
        boolean searching = options.queriesOnFollowers || probed().size() > listed.size();
        if (searching && cluster.isBound() && search.isDue(now)) {
            probed().forEach(probe);
        }
    }

    void reported(Pulse healthy) {
        lastReporter = healthy;
    }

    Pulse lastReporter() {
        return lastReporter;
    }

    /** Takes the addresses that a member of the cluster advertises. */
    void learn(List<String> addresses) {
        if (options.discovery && !addresses.isEmpty() && !addresses.equals(advertised)) {
            // Not on the transport's thread, because the application's customizer runs.
            timer.execute(() -> update(addresses));
        }
    }

    private synchronized void update(List<String> addresses) {
        if (closed) {
            return;
        }
        if (advertised.isEmpty()) {
            var unused = timer.scheduleWithFixedDelay(
                    () -> CallPool.RETRIES.execute(this::refresh), REFRESH_SECONDS, REFRESH_SECONDS, TimeUnit.SECONDS);
        }
        advertised = addresses;

        List<Connection> kept = new ArrayList<>();
        for (Connection member : all) {
            if (member.isListed() || addresses.contains(member.address())) {
                kept.add(member);
            } else {
                member.channel().shutdown();
            }
        }
        for (String address : addresses) {
            if (kept.size() < listed.size() + MAX_LEARNED
                    && mayDial(address)
                    && kept.stream().noneMatch(member -> member.address().equals(address))) {
                try {
                    kept.add(new Connection(address, false, this, credentials, customizer));
                } catch (IllegalArgumentException invalidAuthority) {
                    log.log(
                            System.Logger.Level.DEBUG,
                            "The advertised address " + address + " is not used",
                            invalidAuthority);
                }
            }
        }
        all = List.copyOf(kept);
    }

    /** A member's loopback address means another host elsewhere, and a client on loopback may have no TLS. */
    private boolean mayDial(String address) {
        boolean loopback = LOOPBACK.matcher(address).matches();
        return HOST_AND_PORT.matcher(address).matches()
                && listed.stream()
                        .anyMatch(member -> LOOPBACK.matcher(member.address()).matches() == loopback);
    }

    private void refresh() {
        Consumer<Connection> probe = idleProbe;
        Connection usual = preferred();
        if (probe != null && !closed) {
            boolean connected = usual.isHealthy() && usual.channel().getState(false) == ConnectivityState.READY;
            (connected && usual.isListed() ? List.of(usual) : probed()).forEach(probe);
        }
    }

    /** Counts the request until it is released, even if it is not admitted. */
    boolean admit(Failover<?> request, long bytes) {
        pending.add(request);
        if (bytes == 0) {
            return true;
        }
        long before = pendingBytes.getAndAdd(bytes);
        boolean reserved = request.isQuery() && pendingQueries.incrementAndGet() <= RESERVED_QUERIES;
        return (reserved || pending.size() <= MAX_PENDING_CALLS)
                && (before == 0 || before + bytes <= MAX_PENDING_BYTES);
    }

    void release(Failover<?> request, long bytes) {
        if (pending.remove(request) && bytes != 0) {
            pendingBytes.addAndGet(-bytes);
            if (request.isQuery()) {
                pendingQueries.decrementAndGet();
            }
        }
    }

    /** Waits for the requests that are in flight now, while a member can be reached. */
    void drain(Duration limit) {
        Set<Failover<?>> left = new HashSet<>(pending);
        await(limit, () -> {
            left.removeIf(request -> request.result().isDone());
            return left.isEmpty() || usable().stream().noneMatch(Connection::isReachable);
        });
    }

    /** Returns when the condition holds, the time is over or the thread is interrupted. */
    static void await(Duration limit, BooleanSupplier condition) {
        long end = System.nanoTime() + limit.toNanos();
        while (!condition.getAsBoolean()
                && System.nanoTime() - end < 0
                && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    boolean isClosed() {
        return closed;
    }

    void close() {
        synchronized (this) {
            closed = true;
        }
        pending.forEach(Failover::closed);
        all.forEach(member -> member.channel().shutdownNow());
        timer.shutdownNow();
    }
}
