package io.raftify.cli;

import io.raftify.storage.table.ProgressLog;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.ProtocolException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodySubscribers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The actuator endpoint of one member. */
final class Member {

    /** Escapes, because UTF-8 would turn half of a surrogate pair into a question mark, and so name another key. */
    private static final JsonMapper JSON =
            JsonMapper.builder().enable(JsonWriteFeature.ESCAPE_NON_ASCII).build();

    /** Longer than the endpoint takes for one request. */
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private static final int LONGEST_EXCERPT = 1_000;

    private final String endpointId;
    private final URI endpoint;
    private final @Nullable String authorization;
    private final HttpClient http;

    /**
     * @param at where its actuator is; {@code /actuator} if it names no path
     * @param authority certificates, as PEM, that are trusted instead of the machine's
     */
    Member(URI at, @Nullable String authorization, @Nullable Path authority) {
        String path = at.getRawPath()
                .replaceAll("/+", "/")
                .replaceFirst("/$", "")
                .replaceFirst("/actuator/(raft|health)$", "/actuator");
        this.endpointId = "raft";
        this.endpoint = at.resolve((path.isEmpty() ? "/actuator" : path) + "/raft");
        this.authorization = authorization;
        HttpClient.Builder builder = HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(5));
        if (authority != null) {
            builder.sslContext(trusting(authority));
        }
        this.http = builder.build();
    }

    private Member(Member other, String endpointId) {
        this.endpointId = endpointId;
        this.endpoint = other.endpoint.resolve(endpointId);
        this.authorization = other.authorization;
        this.http = other.http;
    }

    /** Returns another actuator endpoint of the same member. */
    Member endpoint(String id) {
        return new Member(this, id);
    }

    private static SSLContext trusting(Path authority) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trustManagers(authority), null);
            return context;
        } catch (GeneralSecurityException unavailable) {
            throw new Failure(Failure.NO_ANSWER, "TLS is not available: " + unavailable);
        }
    }

    static TrustManager[] trustManagers(Path authority) {
        try (InputStream pem = Files.newInputStream(authority)) {
            KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
            trusted.load(null, null);
            for (Certificate certificate :
                    CertificateFactory.getInstance("X.509").generateCertificates(pem)) {
                trusted.setCertificateEntry("authority " + trusted.size(), certificate);
            }
            TrustManagerFactory managers = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            managers.init(trusted);
            return managers.getTrustManagers();
        } catch (IOException | GeneralSecurityException unusable) {
            throw new Failure(Failure.NO_ANSWER, "The certificates in " + authority + " cannot be used: " + unusable);
        }
    }

    /** @param view what of the endpoint, with a slash before it; empty for all */
    JsonNode get(String view) {
        JsonNode answer = send(HttpRequest.newBuilder(URI.create(endpoint + view)));
        if (endpointId.equals("raft") && view.isEmpty() && !answer.has("nodeId")) {
            throw notAMember(answer.toString());
        }
        return answer;
    }

    JsonNode post(String action, Map<String, ?> arguments) {
        return send(HttpRequest.newBuilder(URI.create(endpoint + "/" + action))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(JSON.writeValueAsString(arguments))));
    }

    /** Writes a backup into an existing file. Gives up when no data arrives within the timeout. */
    void downloadBackup(boolean stale, Path file, Duration timeout) throws IOException {
        URI uri = URI.create(endpoint + "backup" + (stale ? "?stale=true" : ""));
        CompletableFuture<HttpResponse<String>> download = http.sendAsync(
                authorized(HttpRequest.newBuilder(uri)),
                head -> head.statusCode() == 200
                        ? BodySubscribers.mapping(BodySubscribers.ofFile(file), written -> "")
                        : BodySubscribers.ofString(StandardCharsets.UTF_8));
        try {
            HttpResponse<String> response = whileGrowing(download, file, timeout);
            if (response.statusCode() != 200) {
                throw new Failure(Failure.NO_ANSWER, explain(response, "raftbackup", "read-only"));
            }
        } catch (TimeoutException stalled) {
            throw new Failure(
                    Failure.NO_ANSWER,
                    uri + " sent no data for " + timeout.toSeconds() + " s. Try again, or raise --timeout.");
        } catch (ExecutionException failed) {
            throw new Failure(Failure.NO_ANSWER, "The download from " + uri + " failed: " + failed.getCause());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new Failure(Failure.NO_ANSWER, "Interrupted");
        } finally {
            download.cancel(true);
        }
    }

    private static <T> T whileGrowing(CompletableFuture<T> download, Path file, Duration timeout)
            throws IOException, InterruptedException, ExecutionException, TimeoutException {
        ProgressLog progress = new ProgressLog("Downloading the backup");
        long size = 0;
        long grewAt = System.nanoTime();
        while (true) {
            try {
                return download.get(1, TimeUnit.SECONDS);
            } catch (TimeoutException slow) {
                long more = Files.size(file) - size;
                size += more;
                progress.advance(more);
                if (more > 0) {
                    grewAt = System.nanoTime();
                } else if (Duration.ofNanos(System.nanoTime() - grewAt).compareTo(timeout) >= 0) {
                    throw slow;
                }
            }
        }
    }

    private HttpRequest authorized(HttpRequest.Builder request) {
        return (authorization == null ? request : request.header("Authorization", authorization)).build();
    }

    /** Asynchronous, because the timeout of a request does not cover the body of the answer. */
    private HttpResponse<String> exchange(HttpRequest.Builder request) {
        CompletableFuture<HttpResponse<String>> answer =
                http.sendAsync(authorized(request), HttpResponse.BodyHandlers.ofString());
        try {
            return answer.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException unreachable) {
            Throwable cause = unreachable.getCause();
            // A protocol error quotes the bytes that it received.
            throw noAnswer(
                    cause instanceof ProtocolException
                            ? ": this port does not speak HTTP."
                            : cause instanceof ConnectException ? ": no connection could be made." : ": " + cause);
        } catch (TimeoutException stalled) {
            throw noAnswer(" within " + PATIENCE.toSeconds() + " s.");
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new Failure(Failure.NO_ANSWER, "Interrupted");
        } finally {
            answer.cancel(true);
        }
    }

    private Failure noAnswer(String detail) {
        return new Failure(
                Failure.NO_ANSWER,
                "No answer from " + endpoint + detail
                        + "\nCheck that the member runs, and that --at has the scheme and HTTP port of its actuator, not its Raft port.");
    }

    private JsonNode send(HttpRequest.Builder request) {
        HttpResponse<String> response = exchange(request);
        return switch (response.statusCode()) {
            case 200 -> parse(response.body());
            case 400, 409 -> throw new Failure(Failure.REFUSED, reason(response));
            case 503 ->
                throw new Failure(
                        Failure.NOT_YET,
                        reason(response),
                        parse(response.body()).path("index").asLong(0));
            default -> throw new Failure(Failure.NO_ANSWER, explain(response, endpointId, "unrestricted"));
        };
    }

    private String explain(HttpResponse<String> response, String endpointId, String access) {
        String detail = detail(response);
        String answered = response.uri() + " answered " + response.statusCode() + ": ";
        return switch (response.statusCode()) {
            case 302, 401, 403 -> answered + (detail.contains("raftify.security") ? detail : denial(response));
            case 404, 405 ->
                "There is no such operation at " + response.uri()
                        + ". Expose the endpoint (management.endpoints.web.exposure.include=" + endpointId
                        + ") and open it (management.endpoint." + endpointId + ".access=" + access + ")"
                        + (endpointId.equals("raftlocks")
                                ? ". It also needs the dependency io.raftify:raftify-coordination"
                                : "")
                        + ". If the actuator has its own port (management.server.port), use that one";
            default -> answered + detail;
        };
    }

    /** Spring Security reports a missing CSRF token like a failed login. A GET needs no token, and so tells them apart. */
    private String denial(HttpResponse<String> response) {
        boolean post = response.request().method().equals("POST");
        int status = (post ? exchange(HttpRequest.newBuilder(endpoint)) : response).statusCode();
        if (status == 200) {
            return "reading is allowed, but this POST is not. The usual cause is Spring Security's CSRF protection: disable it"
                    + " in a filter chain for the raft endpoint. Otherwise use --user or --token with permission to write.";
        }
        if (status == 302) {
            return "it redirects to "
                    + response.headers().firstValue("Location").orElse("another page")
                    + ". Check --at. If that is a login page, enable basic or bearer authentication, and use --user or --token.";
        }
        if (authorization == null) {
            return "authentication is required. Use --user or --token.";
        }
        return status == 403
                ? "this user lacks permission. Check --user or --token."
                : "the application rejected the credentials, or this user lacks permission. Check --user or --token. --user takes NAME:PASSWORD.";
    }

    private static String detail(HttpResponse<String> response) {
        try {
            return reason(response);
        } catch (Failure notJson) {
            return excerpt(response.body());
        }
    }

    private static String reason(HttpResponse<String> response) {
        JsonNode answer = parse(response.body());
        String detail = answer.path("detail").asString("");
        return detail.isEmpty() ? answer.path("message").asString(response.body()) : detail;
    }

    private static JsonNode parse(String body) {
        try {
            return JSON.readTree(body);
        } catch (JacksonException noJson) {
            throw notAMember(body);
        }
    }

    private static Failure notAMember(String body) {
        return new Failure(Failure.NO_ANSWER, "This is no answer of a member: " + excerpt(body) + "\nCheck --at.");
    }

    private static String excerpt(String body) {
        return Terminal.singleLine(body.length() > LONGEST_EXCERPT ? body.substring(0, LONGEST_EXCERPT) + "..." : body);
    }
}
