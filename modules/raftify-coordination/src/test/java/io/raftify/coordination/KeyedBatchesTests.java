package io.raftify.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.node.OverloadedException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class KeyedBatchesTests {

    @Test
    void waitingRequestsAreBoundedAndShareTheNextBatch() {
        CompletableFuture<Boolean> proceed = new CompletableFuture<>();
        List<Integer> sizes = new CopyOnWriteArrayList<>();
        KeyedBatches<Integer, Integer> batches = new KeyedBatches<>((key, requests) -> {
            proceed.join();
            sizes.add(requests.size());
            return requests.stream().map(request -> 100_000 / request).toList();
        });
        List<CompletableFuture<Integer>> results = IntStream.range(0, KeyedBatches.MAX_PENDING)
                .mapToObj(i -> batches.submit("key", i, false))
                .toList();
        assertThatThrownBy(() -> batches.submit("key", 1, false).get(1, TimeUnit.MINUTES))
                .hasCauseInstanceOf(OverloadedException.class);
        results.get(1).cancel(false);
        proceed.complete(true);

        assertThatThrownBy(results.get(0)::join).hasCauseInstanceOf(ArithmeticException.class);
        assertThat(results.get(4).join()).isEqualTo(25_000);
        assertThat(batches.submit("key", 2, true)).isCompletedWithValue(50_000);
        assertThat(sizes).containsExactly(1, KeyedBatches.MAX_PENDING - 2, 1);
    }
}
