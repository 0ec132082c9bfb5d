package io.raftify.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import tools.jackson.databind.JsonNode;

/** Posts distinct amounts without a key, through the bean and the {@code RaftClient} of each client. No call is repeated or may fail. */
final class UnkeyedCalls implements AutoCloseable {

    private record Caller(Future<?> task, AtomicInteger calls) {}

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Caller> callers = new ArrayList<>();
    private final AtomicInteger amounts = new AtomicInteger();
    private final Map<Integer, Integer> numberByAmount = new ConcurrentHashMap<>();
    private volatile boolean stopped;

    UnkeyedCalls(List<MemberProcess> clients) {
        for (MemberProcess client : clients) {
            for (String route : List.of("/unkeyed/bean/", "/unkeyed/json/")) {
                AtomicInteger calls = new AtomicInteger();
                Future<?> task = threads.submit(() -> {
                    while (!stopped) {
                        int amount = amounts.incrementAndGet();
                        JsonNode receipt = client.http().json("POST", route + amount);
                        numberByAmount.put(amount, receipt.path("number").asInt());
                        calls.incrementAndGet();
                    }
                    return null;
                });
                callers.add(new Caller(task, calls));
            }
        }
    }

    /** Waits for ten more results from each caller. */
    void awaitProgress() {
        callers.forEach(caller -> caller.calls().set(0));
        await().atMost(LocalCluster.TIMEOUT).until(() -> {
            for (Caller caller : callers) {
                if (caller.task().isDone()) {
                    caller.task().get();
                }
            }
            return callers.stream().allMatch(caller -> caller.calls().get() >= 10);
        });
    }

    /** Stops, and compares the results with the receipts that follow the given number of earlier ones. */
    void assertAppliedOnce(MemberProcess member, int earlier) throws Exception {
        stopped = true;
        for (Caller caller : callers) {
            caller.task().get(LocalCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }
        assertThat(member.call("GET", "/ledger").path("receipts").valueStream().skip(earlier))
                .hasSize(amounts.get())
                .allSatisfy(receipt -> assertThat(numberByAmount)
                        .containsEntry(
                                receipt.path("amount").asInt(),
                                receipt.path("number").asInt()));
    }

    @Override
    public void close() {
        stopped = true;
        threads.shutdownNow();
    }
}
