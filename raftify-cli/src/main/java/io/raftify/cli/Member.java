package io.raftify.cli;

import io.raftify.storage.table.ProgressLog;
import java.io.IOException;
import java.net.ConnectException;
import java.net.ProtocolException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodySubscribers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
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

    /** Asks for JSON that does not depend on the application's Jackson settings. */
    private static final String STANDARD_JSON = "json=standard";

    /** Asks for such JSON only if the request fails. */
    private static final String STANDARD_ERRORS = "json=standard-errors";

    private final String jsonParameter;
    private final String endpointId;
    private final URI endpoint;
    private final @Nullable String authorization;
    private final HttpTarget http;

    /**
     * @param at where its actuator is; {@code /actuator} if it names no path
     * @param authority certificates, as PEM, that are trusted instead of the machine's
     */
    Member(URI at, @Nullable String authorization, @Nullable Path authority) {
        String path = at.getRawPath()
                .replaceAll("/+", "/")
                .replaceFirst("/$", "")
                .replaceFirst("/actuator/(raft|health)$", "/actuator");
        this.jsonParameter = STANDARD_JSON;
        this.endpointId = "raft";
        this.endpoint = at.resolve((path.isEmpty() ? "/actuator" : path) + "/raft");
        this.authorization = authorization;
        this.http = HttpTarget.of(at, authority);
    }

    private Member(Member other, String endpointId, String jsonParameter) {
        this.jsonParameter = jsonParameter;
        this.endpointId = endpointId;
        this.endpoint = other.endpoint.resolve(endpointId);
        this.authorization = other.authorization;
        this.http = other.http;
    }

    /** Returns another actuator endpoint of the same member. */
    Member endpoint(String id) {
        return new Member(this, id, jsonParameter);
    }

    /** Returns the same endpoint, with its answers as the application's Jackson settings write them. */
    Member withApplicationJson() {
        return new Member(this, endpointId, STANDARD_ERRORS);
    }

    /** @param view what of the endpoint, with a slash before it; empty for all */
    JsonNode get(String view) {
        JsonNode answer = read(exchange(request(view)));
        if (endpointId.equals("raft") && view.isEmpty() && !answer.has("nodeId")) {
            if (jsonParameter.equals(STANDARD_ERRORS)) {
                // The application may have renamed the field by which a member is recognized.
                return new Member(this, endpointId, STANDARD_JSON).get(view);
            }
            throw hasRenamedNodeId(answer) ? fieldsRenamed() : notAMember(answer.toString());
        }
        return answer;
    }

    JsonNode post(String action, Map<String, ?> arguments) {
        HttpResponse<String> response =
                post("/" + action, HttpRequest.BodyPublishers.ofString(JSON.writeValueAsString(arguments)));
        if (mayNotHaveReadBody(response) && StandardCharsets.UTF_8.newEncoder().canEncode(arguments.toString())) {
            // Only as a fallback, because access logs record a query, and arguments can be application data.
            String query = arguments.entrySet().stream()
                    .map(each -> each.getKey() + "="
                            + URLEncoder.encode(String.valueOf(each.getValue()), StandardCharsets.UTF_8))
                    .collect(Collectors.joining("&"));
            response = post("/" + action + (query.isEmpty() ? "" : "?" + query), HttpRequest.BodyPublishers.noBody());
        }
        return read(response);
    }

    private HttpResponse<String> post(String view, HttpRequest.BodyPublisher body) {
        return exchange(request(view).header("Content-Type", "application/json").POST(body));
    }

    /**
     * The application's mapper reads the body, and rejects it if it expects a root name or type ids. An endpoint's own rejection is
     * standard JSON, which is sent as plain text.
     */
    private static boolean mayNotHaveReadBody(HttpResponse<String> response) {
        return response.statusCode() == 400
                && !response.headers().firstValue("Content-Type").orElse("").startsWith("text/plain");
    }

    private HttpRequest.Builder request(String view) {
        return http.request(endpoint.getRawPath() + view + (view.contains("?") ? "&" : "?") + jsonParameter);
    }

    /** Writes a backup into an existing file. Gives up when no data arrives within the timeout. */
    void downloadBackup(boolean stale, Path file, Duration timeout) throws IOException {
        String path = endpoint.getRawPath() + "backup" + (stale ? "?stale=true" : "");
        URI uri = endpoint.resolve(path);
        CompletableFuture<HttpResponse<String>> download = http.client()
                .sendAsync(
                        authorized(http.request(path)),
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
                http.client().sendAsync(authorized(request), HttpResponse.BodyHandlers.ofString());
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

    private JsonNode read(HttpResponse<String> response) {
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
        URI asked = endpoint.resolve(response.uri().getRawPath());
        String answered = asked + " answered " + response.statusCode() + ": ";
        return switch (response.statusCode()) {
            case 302, 401, 403 -> answered + (namesSetting(detail) ? detail : denial(response));
            case 404, 405 ->
                "There is no such operation at " + asked
                        + ". Expose the endpoint (management.endpoints.web.exposure.include=" + endpointId
                        + ") and open it (management.endpoint." + endpointId + ".access=" + access + ")"
                        + (endpointId.equals("raftlocks")
                                ? ". It also needs the dependency io.raftify:raftify-coordination"
                                : "")
                        + ". If the actuator has its own port (management.server.port), use that one";
            default -> answered + detail;
        };
    }

    /** A refusal by raftify names the property that lifts it. */
    private static boolean namesSetting(String detail) {
        return detail.contains("raftify.security") || detail.contains("management.endpoint.");
    }

    /** Spring Security reports a missing CSRF token like a failed login. A GET needs no token, and so tells them apart. */
    private String denial(HttpResponse<String> response) {
        boolean post = response.request().method().equals("POST");
        int status = (post ? exchange(request("")) : response).statusCode();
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

    private static boolean hasRenamedNodeId(JsonNode status) {
        return status.propertyNames().stream().anyMatch(name -> name.matches("(?i)node[_.-]?id"));
    }

    private Failure fieldsRenamed() {
        return new Failure(
                Failure.NO_ANSWER,
                "The answer of " + endpoint
                        + " cannot be read, because the application's Jackson settings rename its fields,"
                        + " and the member ignores ?" + STANDARD_JSON
                        + ".\nUpgrade raftify on that member, or name an upgraded member with --at.");
    }

    private static Failure notAMember(String body) {
        return new Failure(Failure.NO_ANSWER, "This is no answer of a member: " + excerpt(body) + "\nCheck --at.");
    }

    private static String excerpt(String body) {
        return Terminal.singleLine(body.length() > LONGEST_EXCERPT ? body.substring(0, LONGEST_EXCERPT) + "..." : body);
    }
}
