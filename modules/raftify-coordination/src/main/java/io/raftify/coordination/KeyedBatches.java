package io.raftify.coordination;

import io.raftify.internal.DaemonThreads;
import io.raftify.node.OverloadedException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;

/** Runs the requests for one key in batches, one batch at a time, so that local callers do not conflict with each other. */
final class KeyedBatches<Q, R> {

    static final int MAX_PENDING = 10_000;

    private static final int THREADS = 32;

    private record Call<Q, R>(Q request, CompletableFuture<R> result) {}

    private final BiFunction<String, List<Q>, List<R>> action;
    private final ThreadPoolExecutor executor;

    /** A key is present while one of its batches is scheduled or running. Guarded by this, as is the count. */
    private final Map<String, List<Call<Q, R>>> waiting = new HashMap<>();

    private int pending;

    KeyedBatches(BiFunction<String, List<Q>, List<R>> action) {
        this.action = action;
        DaemonThreads threads = DaemonThreads.numbered("raftify-buckets-", 1).forApplicationCode();
        executor = new ThreadPoolExecutor(THREADS, THREADS, 5, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), threads);
        executor.allowCoreThreadTimeOut(true); // So it needs no shutdown.
    }

    /**
     * Submits a request, which is skipped if the caller completes the future before its batch starts.
     *
     * @param mayBlock whether to run it on this thread if the key is idle
     */
    CompletableFuture<R> submit(String key, Q request, boolean mayBlock) {
        Call<Q, R> call = new Call<>(request, new CompletableFuture<>());
        synchronized (this) {
            if (pending >= MAX_PENDING) {
                return CompletableFuture.failedFuture(new OverloadedException(
                        "The request for bucket '" + Arguments.printable(key) + "' was rejected: " + MAX_PENDING
                                + " requests are pending on this member. Retry later."));
            }
            pending++;
            List<Call<Q, R>> next = waiting.putIfAbsent(key, new ArrayList<>());
            if (next != null) {
                next.add(call);
                return call.result();
            }
        }
        if (mayBlock) {
            run(key, List.of(call));
        } else {
            executor.execute(() -> run(key, List.of(call)));
        }
        return call.result();
    }

    private void run(String key, List<Call<Q, R>> taken) {
        List<Call<Q, R>> batch =
                taken.stream().filter(call -> !call.result().isDone()).toList();
        try {
            List<R> results;
            try {
                results = batch.isEmpty()
                        ? List.of()
                        : action.apply(key, batch.stream().map(Call::request).toList());
            } finally {
                // Before the futures complete, since their callbacks may use the same key.
                if (finish(key, taken.size())) {
                    executor.execute(() -> run(key, take(key)));
                }
            }
            for (int i = 0; i < batch.size(); i++) {
                batch.get(i).result().complete(results.get(i));
            }
        } catch (RuntimeException | Error failure) {
            batch.forEach(call -> call.result().completeExceptionally(failure));
        }
    }

    private synchronized List<Call<Q, R>> take(String key) {
        return Objects.requireNonNull(waiting.put(key, new ArrayList<>()));
    }

    /** Returns whether more requests have arrived. */
    private synchronized boolean finish(String key, int count) {
        pending -= count;
        return !waiting.remove(key, List.of());
    }
}
