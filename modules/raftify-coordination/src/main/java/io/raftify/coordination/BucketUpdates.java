package io.raftify.coordination;

import io.github.bucket4j.distributed.proxy.generic.compare_and_swap.CompareAndSwapOperation;
import io.github.bucket4j.distributed.remote.RemoteBucketState;
import io.raftify.coordination.ValueTable.Operation;
import io.raftify.coordination.ValueTable.Result;
import io.raftify.node.OverloadedException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The attempts of one batch to swap a bucket's state. Only the first one reads: a conflict returns the current state. */
final class BucketUpdates implements CompareAndSwapOperation {

    private static final int CONFLICTS_BEFORE_RESERVING = 2;
    private static final Duration RETRY_LIMIT = Duration.ofSeconds(10);

    /** Follows the stored state of a bucket whose configuration was ever replaced. Bucket4j ignores it. */
    private static final byte[] RECONFIGURED = "raftify:reconfigured".getBytes(StandardCharsets.US_ASCII);

    interface Lifetime {
        long millis(RemoteBucketState state, boolean reconfigured);
    }

    private final Values values;
    private final String key;
    private final @Nullable String client;
    private final Lifetime lifetime;
    private final long start = System.nanoTime();

    private @Nullable String current;
    private int conflicts;

    /** @param client the id under which a client reserves; null on a member */
    BucketUpdates(Values values, String key, @Nullable String client, Lifetime lifetime) {
        this.values = values;
        this.key = key;
        this.client = client;
        this.lifetime = lifetime;
    }

    @Override
    public Optional<byte[]> getStateData(Optional<Long> timeoutNanos) {
        if (conflicts == 0) {
            current = values.get(key);
        } else if (System.nanoTime() - start > RETRY_LIMIT.toNanos()) {
            throw new OverloadedException(
                    "Bucket '" + Arguments.printable(key) + "' was not updated: other members changed it during all "
                            + conflicts + " attempts. Retry later, or spread the load over more keys.");
        }
        return Optional.ofNullable(current).map(Base64.getDecoder()::decode);
    }

    @Override
    public boolean compareAndSwap(
            byte @Nullable [] originalData, byte[] newData, RemoteBucketState newState, Optional<Long> timeoutNanos) {
        boolean reserve = conflicts >= CONFLICTS_BEFORE_RESERVING && (client == null || current != null);
        boolean reconfigured = newState instanceof BucketBatch.Reconfigured || isMarked(originalData);
        Result result = values.write(
                reserve ? Operation.SWAP_OR_RESERVE : Operation.SWAP,
                key,
                reserve && client != null ? client + " " + current : current,
                values.checkValue(Base64.getEncoder().encodeToString(reconfigured ? marked(newData) : newData)),
                lifetime.millis(newState, reconfigured));
        if (!result.written()) {
            conflicts++;
            current = result.found();
        }
        return result.written();
    }

    private static boolean isMarked(byte @Nullable [] data) {
        int length = RECONFIGURED.length;
        return data != null
                && data.length > length
                && Arrays.equals(data, data.length - length, data.length, RECONFIGURED, 0, length);
    }

    private static byte[] marked(byte[] data) {
        return ByteBuffer.allocate(data.length + RECONFIGURED.length)
                .put(data)
                .put(RECONFIGURED)
                .array();
    }
}
