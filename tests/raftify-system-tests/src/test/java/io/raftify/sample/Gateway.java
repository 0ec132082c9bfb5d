package io.raftify.sample;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.NullMarked;

/** A proxy on loopback between a browser and a member. It can delay or refuse commands, and delay or lose their answers. */
@NullMarked
final class Gateway implements AutoCloseable {

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final HttpServer server;
    private final List<String> commands = new CopyOnWriteArrayList<>();
    private final List<Integer> statuses = new CopyOnWriteArrayList<>();

    private volatile String member = "";
    private volatile CompletableFuture<Boolean> commandsPass = CompletableFuture.completedFuture(true);
    private volatile CompletableFuture<Boolean> answersPass = CompletableFuture.completedFuture(true);
    private volatile int refusal;
    private volatile boolean losesAnswers;

    Gateway() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setExecutor(threads);
        server.createContext("/", this::handle);
        server.start();
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    void routeTo(String memberUrl) {
        member = memberUrl;
    }

    /** Commands wait here until {@link #mend}. */
    void delayCommands() {
        commandsPass = new CompletableFuture<>();
    }

    /** Commands reach the member, and their answers wait here until {@link #mend}. */
    void delayAnswers() {
        answersPass = new CompletableFuture<>();
    }

    /** Commands get this status, and do not reach the member. */
    void refuseCommands(int status) {
        refusal = status;
    }

    /** Commands reach the member, and then their connection closes. */
    void loseAnswers() {
        losesAnswers = true;
    }

    /** Ends all faults. */
    void mend() {
        losesAnswers = false;
        refusal = 0;
        commandsPass.complete(true);
        answersPass.complete(true);
    }

    /** The method, address and body of each command since {@link #forget}. */
    List<String> commands() {
        return List.copyOf(commands);
    }

    /** The status for each of those commands that has one, even if the answer was lost. */
    List<Integer> statuses() {
        return List.copyOf(statuses);
    }

    void forget() {
        commands.clear();
        statuses.clear();
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            if (exchange.getRequestMethod().equals("GET")) {
                relay(forward(exchange, body), exchange);
            } else {
                handleCommand(exchange, body);
            }
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
    }

    private void handleCommand(HttpExchange exchange, String body) throws IOException, InterruptedException {
        commands.add(exchange.getRequestMethod() + " " + exchange.getRequestURI() + " " + body);
        commandsPass.join();
        int status = refusal;
        if (status != 0) {
            statuses.add(status);
            exchange.sendResponseHeaders(status, -1);
            return;
        }
        boolean lost = losesAnswers;
        HttpResponse<InputStream> answer = forward(exchange, body);
        statuses.add(answer.statusCode());
        answersPass.join();
        if (lost) {
            answer.body().close();
        } else {
            relay(answer, exchange);
        }
    }

    private HttpResponse<InputStream> forward(HttpExchange from, String body) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(member + from.getRequestURI()))
                .method(from.getRequestMethod(), HttpRequest.BodyPublishers.ofString(body))
                .header("Content-Type", "application/json")
                .header("Accept", from.getRequestHeaders().getFirst("Accept"))
                .build();
        return http.send(request, HttpResponse.BodyHandlers.ofInputStream());
    }

    /** Passes on each part at once, because the answer may be an event stream. */
    private static void relay(HttpResponse<InputStream> answer, HttpExchange to) throws IOException {
        try (InputStream body = answer.body()) {
            for (String name : List.of("Content-Type", "Retry-After")) {
                for (String value : answer.headers().allValues(name)) {
                    to.getResponseHeaders().add(name, value);
                }
            }
            to.sendResponseHeaders(answer.statusCode(), answer.statusCode() == 204 ? -1 : 0);
            byte[] buffer = new byte[8192];
            for (int length = body.read(buffer); length >= 0; length = body.read(buffer)) {
                to.getResponseBody().write(buffer, 0, length);
                to.getResponseBody().flush();
            }
        }
    }

    @Override
    public void close() {
        mend();
        server.stop(0);
        http.shutdownNow();
        threads.shutdownNow();
    }
}
