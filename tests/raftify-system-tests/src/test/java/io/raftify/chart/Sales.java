package io.raftify.chart;

import static io.raftify.chart.Release.JSON;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import tools.jackson.databind.JsonNode;

/** Sells one seat after another through a Service. Each call has a new connection, and none is repeated. */
final class Sales {
    private static final int SEATS = 200;
    private static final int TIMEOUT_MILLIS = 30_000;

    private final List<JsonNode> acknowledged = new CopyOnWriteArrayList<>();
    private final AtomicInteger orders = new AtomicInteger();

    /** Sells and reads about ten times a second while the operation runs, and returns the failures. */
    List<String> during(URI service, ThrowingCallable operation) throws Throwable {
        List<String> failures = new CopyOnWriteArrayList<>();
        int before = orders.get();
        ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
        var unused = thread.scheduleWithFixedDelay(
                () -> {
                    try {
                        sell(service);
                    } catch (IOException | RuntimeException | AssertionError failure) {
                        failures.add(Instant.now() + " " + failure);
                    }
                },
                0,
                200,
                TimeUnit.MILLISECONDS);
        try {
            operation.call();
        } finally {
            thread.shutdown();
            assertThat(thread.awaitTermination(2, TimeUnit.MINUTES)).isTrue();
            System.out.printf("%d of %d sales failed: %s%n", failures.size(), orders.get() - before, failures);
        }
        return failures;
    }

    /** Returns the buyer as it was recorded, after a query has shown the sale. */
    String sell(URI service) throws IOException {
        int order = orders.getAndIncrement();
        String show = "/shows/" + (1 + order / SEATS);
        JsonNode sale = call(
                service.resolve(show + "/seats/" + (1 + order % SEATS)),
                "{\"orderId\": \"order-" + order + "\", \"buyer\": \"buyer\"}");
        sale.asObject().retain("seat", "ticket", "buyer");
        acknowledged.add(sale);
        assertThat(get(service.resolve(show)).findParents("ticket")).contains(sale);
        return sale.path("buyer").asString();
    }

    /** The recorded buyers in the order of the sales, with each run of equal ones given once. */
    List<String> spellings() {
        List<String> buyers =
                acknowledged.stream().map(sale -> sale.path("buyer").asString()).toList();
        return IntStream.range(0, buyers.size())
                .filter(i -> i == 0 || !buyers.get(i).equals(buyers.get(i - 1)))
                .mapToObj(buyers::get)
                .toList();
    }

    int count() {
        return acknowledged.size();
    }

    /** Expects only the first sales from now on, as after a restore. */
    void forgetAllBut(int first) {
        acknowledged.subList(first, acknowledged.size()).clear();
    }

    void assertAllKeptBy(URI member) throws IOException {
        List<JsonNode> kept = new ArrayList<>();
        for (int show = 1; show <= 1 + orders.get() / SEATS; show++) {
            kept.addAll(get(member.resolve("/shows/" + show)).findParents("ticket"));
        }
        assertThat(kept).containsAll(acknowledged);
    }

    static JsonNode get(URI address) throws IOException {
        return call(address, "");
    }

    static JsonNode call(URI address, String body) throws IOException {
        HttpURLConnection connection = (HttpURLConnection) address.toURL().openConnection(Proxy.NO_PROXY);
        connection.setConnectTimeout(TIMEOUT_MILLIS);
        connection.setReadTimeout(TIMEOUT_MILLIS);
        connection.setRequestProperty("Connection", "close");
        connection.setRequestProperty("Accept", "application/json");
        try {
            if (!body.isEmpty()) {
                byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
                connection.setRequestProperty("Content-Type", "application/json");
                connection.setDoOutput(true);
                // The JDK does not repeat a streamed request.
                connection.setFixedLengthStreamingMode(bytes.length);
                connection.getOutputStream().write(bytes);
            }
            if (connection.getResponseCode() >= HttpURLConnection.HTTP_BAD_REQUEST) {
                throw new IOException(address + " answered " + JSON.readTree(connection.getErrorStream()));
            }
            return JSON.readTree(connection.getInputStream());
        } finally {
            connection.disconnect();
        }
    }
}
