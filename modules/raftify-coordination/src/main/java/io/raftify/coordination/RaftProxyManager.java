package io.raftify.coordination;

import io.github.bucket4j.Bandwidth;
import io.github.bucket4j.BucketExceptions;
import io.github.bucket4j.TimeMeter;
import io.github.bucket4j.distributed.expiration.BasedOnTimeForRefillingBucketUpToMaxExpirationAfterWriteStrategy;
import io.github.bucket4j.distributed.proxy.ClientSideConfig;
import io.github.bucket4j.distributed.proxy.generic.compare_and_swap.AbstractCompareAndSwapBasedProxyManager;
import io.github.bucket4j.distributed.proxy.generic.compare_and_swap.AsyncCompareAndSwapOperation;
import io.github.bucket4j.distributed.proxy.generic.compare_and_swap.CompareAndSwapOperation;
import io.github.bucket4j.distributed.remote.CommandResult;
import io.github.bucket4j.distributed.remote.RemoteBucketState;
import io.github.bucket4j.distributed.remote.RemoteCommand;
import io.github.bucket4j.distributed.remote.Request;
import io.github.bucket4j.distributed.remote.commands.MultiCommand;
import io.raftify.coordination.ValueTable.Space;
import io.raftify.node.ClusterClock;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.util.ReflectionUtils;

/**
 * Cluster-wide Bucket4j buckets. Concurrent requests for a key on one member share a single compare-and-swap.
 *
 * <p>The auto-configured manager deletes unused buckets, except for two kinds. A bucket whose configuration was
 * replaced with a different one stays until {@code removeProxy}. A bucket that {@code forceAddTokens} filled beyond its
 * capacity stays until those tokens are used.
 *
 * <p>A member has at most 10,000 open requests for buckets, and retries a contended bucket for 10 s. Beyond either
 * limit, a request throws {@code OverloadedException}. Without a request timeout, a request waits for 20 s, and then
 * throws Bucket4j's {@code TimeoutException}.
 *
 * <p>The next request for the key of a deleted bucket starts a new one, with a new refill interval. For another expiry
 * rule, return {@code RaftProxyManager.create(beanFactory, clientSideConfig)} from a bean method.
 */
public final class RaftProxyManager extends AbstractCompareAndSwapBasedProxyManager<String> {

    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(20);

    private final ValueTable table;
    private final Values values;

    /** Null on a member. */
    private final @Nullable String clientId;

    private final KeyedBatches<RemoteCommand<?>, CommandResult<?>> updates = new KeyedBatches<>(this::update);
    private final KeyedBatches<String, String> removals = new KeyedBatches<>((key, requests) -> {
        removeProxy(key);
        return requests;
    });

    private RaftProxyManager(ValueTable table, Origin origin, ClientSideConfig config) {
        super(config);
        this.table = table;
        this.clientId = origin.client() ? UUID.randomUUID().toString() : null;
        this.values = new Values(table, Space.BUCKETS, "bucket");
    }

    /**
     * Creates a manager with custom settings. It uses cluster time unless they name a clock. Without an expiration strategy, buckets
     * stay until they are removed.
     */
    public static RaftProxyManager create(BeanFactory beans, ClientSideConfig config) {
        TimeMeter clock =
                config.getClientSideClock().orElseGet(() -> new ClusterTimeMeter(beans.getBean(ClusterClock.class)));
        return new RaftProxyManager(
                beans.getBean(ValueTable.class), beans.getBean(Origin.class), config.withClientClock(clock));
    }

    @Override
    public <T> CommandResult<T> execute(String key, Request<T> request) {
        try {
            return submitUpdate(
                            key,
                            request,
                            getClientSideConfig().getRequestTimeoutNanos().isEmpty())
                    .join();
        } catch (CompletionException failure) {
            ReflectionUtils.rethrowRuntimeException(failure.getCause());
            throw failure;
        }
    }

    @Override
    public <T> CompletableFuture<CommandResult<T>> executeAsync(String key, Request<T> request) {
        return submitUpdate(key, request, false);
    }

    @SuppressWarnings("unchecked") // A batch has one result for each command, in order.
    private <T> CompletableFuture<CommandResult<T>> submitUpdate(String key, Request<T> request, boolean mayBlock) {
        return submit(updates, key, request.getCommand(), mayBlock).thenApply(result -> (CommandResult<T>) result);
    }

    @Override
    public void removeProxy(String key) {
        values.remove(key);
    }

    @Override
    protected CompletableFuture<Void> removeAsync(String key) {
        return submit(removals, key, key, false).thenAccept(removed -> {});
    }

    private <Q, R> CompletableFuture<R> submit(KeyedBatches<Q, R> batches, String key, Q request, boolean mayBlock) {
        try {
            values.checkKey(key);
            if (clientId == null) {
                table.checkCaller(); // A client runs no commands, and would block on this query.
            }
        } catch (RuntimeException rejected) {
            return CompletableFuture.failedFuture(rejected);
        }
        long timeout = getClientSideConfig().getRequestTimeoutNanos().orElse(DEFAULT_TIMEOUT.toNanos());
        return batches.submit(key, request, mayBlock)
                .orTimeout(timeout, TimeUnit.NANOSECONDS)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        failure instanceof TimeoutException
                                ? BucketExceptions.timeoutReached(timeout, timeout)
                                : failure));
    }

    private List<CommandResult<?>> update(String key, List<RemoteCommand<?>> commands) {
        MultiCommand batch = new BucketBatch(commands);
        return super.execute(key, new Request<>(batch, getBackwardCompatibilityVersion(), getClientSideTime(), null))
                .getData()
                .getResults();
    }

    @Override
    protected CompareAndSwapOperation beginCompareAndSwapOperation(String key) {
        return new BucketUpdates(values, key, clientId, this::ttlMillis);
    }

    @Override
    protected AsyncCompareAndSwapOperation beginAsyncCompareAndSwapOperation(String key) {
        throw new UnsupportedOperationException("Asynchronous requests run in the same batches as synchronous ones.");
    }

    private static boolean exceedsCapacity(RemoteBucketState state) {
        Bandwidth[] limits = state.getConfiguration().getBandwidths();
        return IntStream.range(0, limits.length)
                .anyMatch(i -> state.getState().getCurrentSize(i) > limits[i].getCapacity());
    }

    /** Expiry after the refill assumes that a new bucket can stand for a full one. Other strategies apply to every bucket. */
    private long ttlMillis(RemoteBucketState state, boolean reconfigured) {
        boolean ordinary = !reconfigured && !exceedsCapacity(state);
        return getClientSideConfig()
                .getExpirationAfterWriteStrategy()
                .filter(strategy -> ordinary
                        || !(strategy instanceof BasedOnTimeForRefillingBucketUpToMaxExpirationAfterWriteStrategy))
                .map(strategy -> strategy.calculateTimeToLiveMillis(state, currentTimeNanos()))
                .filter(millis -> millis > 0)
                .orElse(ValueSpace.NEVER);
    }

    @Override
    public boolean isAsyncModeSupported() {
        return true;
    }

    @Override
    public boolean isExpireAfterWriteSupported() {
        return true;
    }

    private record ClusterTimeMeter(ClusterClock clock) implements TimeMeter {

        @Override
        public long currentTimeNanos() {
            return TimeUnit.MILLISECONDS.toNanos(clock.millis());
        }

        @Override
        public boolean isWallClockBased() {
            return true;
        }
    }
}
