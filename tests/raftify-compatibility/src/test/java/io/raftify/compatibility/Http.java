package io.raftify.compatibility;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Calls one member's web server. */
record Http(int port, BooleanSupplier stopping) {

    private static final HttpClient CLIENT =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /** For a server that is not stopped during a call. */
    Http(int port) {
        this(port, () -> false);
    }

    HttpResponse<String> send(String method, String path) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .method(method, HttpRequest.BodyPublishers.ofString(method.equals("POST") ? "{}" : ""))
                .header("Content-Type", "application/json")
                .timeout(Duration.ofSeconds(60))
                .build();
        return CLIENT.send(request, HttpResponse.BodyHandlers.ofString());
    }

    /** Returns the body of a successful response. An {@link IOException} means that a retry may succeed. */
    JsonNode json(String method, String path) throws IOException, InterruptedException {
        HttpResponse<String> response = send(method, path);
        if (response.statusCode() == 200) {
            return JsonMapper.shared().readTree(response.body());
        }
        String message = method + " " + path + " returned " + response.statusCode() + ": " + response.body();
        // A Tomcat that begins to stop skips the headers, and then rejects the request for lack of a host.
        boolean skipped = stopping.getAsBoolean() && response.body().contains("<title>HTTP Status 400");
        if (skipped || response.statusCode() == 503 || response.statusCode() == 504) {
            throw new IOException(message);
        }
        throw new IllegalStateException(message);
    }
}
