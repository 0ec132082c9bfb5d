package io.raftify.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import tools.jackson.databind.JsonNode;

/** Clients that post to all processes in turn, and retry each command with its key until it is acknowledged. */
final class Load implements AutoCloseable {

    private static final int CLIENTS = 4;

    private final ScheduledExecutorService executor = Executors.newScheduledThreadPool(CLIENTS);
    private final List<Future<?>> clients = new ArrayList<>();
    private final Map<String, JsonNode> acknowledged = new ConcurrentHashMap<>();
    private final Set<Http> answered = ConcurrentHashMap.newKeySet();
    private final AtomicInteger keys = new AtomicInteger();
    private final AtomicInteger turn = new AtomicInteger();
    private final List<Http> members;
    private final String route;
    private final AtomicInteger ticks = new AtomicInteger();
    private volatile boolean throttled;

    /** Each command posts to the route, followed by a new key. */
    Load(List<Http> members, String route) {
        this.route = route;
        this.members = members;
        for (int i = 0; i < CLIENTS; i++) {
            clients.add(executor.scheduleWithFixedDelay(this::post, 0, 50, TimeUnit.MILLISECONDS));
        }
    }

    /** Sends about two commands a second until the next {@link #awaitProgress()}, to leave CPU time for a starting JVM. */
    void throttle() {
        throttled = true;
    }

    private void post() {
        if (throttled && ticks.incrementAndGet() % 40 != 0) {
            return;
        }
        String key = "key-" + keys.incrementAndGet();
        acknowledged.put(
                key,
                await(key)
                        .atMost(LocalCluster.TIMEOUT)
                        .pollInSameThread()
                        .dontCatchUncaughtExceptions()
                        .pollDelay(Duration.ZERO)
                        .pollInterval(Duration.ofMillis(50))
                        .ignoreExceptionsInstanceOf(IOException.class)
                        .until(() -> send(key), Objects::nonNull));
    }

    private JsonNode send(String key) throws IOException, InterruptedException {
        Http member = members.get(turn.incrementAndGet() % members.size());
        JsonNode receipt = member.json("POST", route + key);
        answered.add(member);
        return receipt;
    }

    /** Waits until each process has acknowledged another command, because retries would hide one that never does. */
    void awaitAnswersFromAll() {
        answered.clear();
        await().atMost(LocalCluster.TIMEOUT).untilAsserted(() -> {
            rethrowFailure();
            assertThat(answered).containsAll(members);
        });
    }

    /** Waits until another 20 commands are acknowledged. */
    void awaitProgress() {
        throttled = false;
        int target = acknowledged.size() + 20;
        await().atMost(LocalCluster.TIMEOUT).until(() -> {
            rethrowFailure();
            return acknowledged.size() >= target;
        });
    }

    private void rethrowFailure() throws InterruptedException, ExecutionException {
        for (Future<?> client : clients) {
            if (client.isDone() && !client.isCancelled()) {
                client.get();
            }
        }
    }

    /** The number of requests so far, including retries. */
    int requests() {
        return turn.get();
    }

    /** Completes the commands in flight and returns every receipt by key. */
    Map<String, JsonNode> finish() throws InterruptedException, ExecutionException {
        executor.shutdown();
        assertThat(executor.awaitTermination(LocalCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .isTrue();
        rethrowFailure();
        return Map.copyOf(acknowledged);
    }

    @Override
    public void close() {
        executor.shutdownNow();
    }
}
