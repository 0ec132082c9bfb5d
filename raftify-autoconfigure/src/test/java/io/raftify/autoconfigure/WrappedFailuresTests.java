package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.node.NoLeaderException;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.ProposalRejectedException;
import io.raftify.node.ReadUnavailableException;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.ProblemDetail;
import org.springframework.web.ErrorResponse;
import org.springframework.web.ErrorResponseException;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

/** A controller throws an exception of its own, whose cause is the failure of a call. The servers are real, with Boot's error pages. */
@NullMarked
@Tag("extended")
@ExtendWith(OutputCaptureExtension.class)
class WrappedFailuresTests {

    private static final String RAFTIFY_PROBLEM = "urn:problem:";

    @ResponseStatus(HttpStatus.CONFLICT)
    static class Charged extends RuntimeException {
        Charged(Throwable cause) {
            super(cause);
        }
    }

    static class ChargedTwice extends Charged {
        ChargedTwice(Throwable cause) {
            super(cause);
        }
    }

    static class OwnErrorResponse extends Exception implements ErrorResponse {
        OwnErrorResponse(Throwable cause) {
            super(cause);
        }

        @Override
        public HttpStatusCode getStatusCode() {
            return HttpStatus.CONFLICT;
        }

        @Override
        public ProblemDetail getBody() {
            return ProblemDetail.forStatus(HttpStatus.CONFLICT);
        }
    }

    /** Spring converts a path variable to it with its factory method. */
    public static final class Customer {

        private Customer() {}

        @SuppressWarnings("DoNotCallSuggester") // Spring calls it, and the test is about its failure.
        public static Customer valueOf(String name) {
            throw new ReadUnavailableException("There is no leader to look up " + name + ".");
        }
    }

    @RestController
    @EnableAutoConfiguration
    static class Shop {

        @GetMapping("/throws/{name}")
        String fails(@PathVariable("name") String name) throws Exception {
            throw failure(name);
        }

        @GetMapping("/customers/{customer}")
        String customer(@PathVariable("customer") Customer customer) {
            return "found";
        }

        @GetMapping("/future/{name}")
        CompletableFuture<String> failsLater(@PathVariable("name") String name) {
            return CompletableFuture.<String>failedFuture(failure(name)).thenApply(String::strip);
        }
    }

    private static Exception failure(String name) {
        Exception refusal = new NoLeaderException("No leader.");
        Exception unknown = new OutcomeUnknownException("Lost.", "7-1-1", () -> null);
        return switch (name) {
            case "statusException" -> conflict(refusal);
            case "annotated" -> new Charged(refusal);
            case "inheritedAnnotation" -> new ChargedTwice(refusal);
            case "aroundPlainWrapper" -> conflict(new IllegalStateException(refusal));
            case "outermostStatus" -> new ResponseStatusException(HttpStatus.GONE, "Gone.", new Charged(refusal));
            case "aroundUnavailableRead" -> conflict(new ReadUnavailableException("No leader."));
            case "aroundUnknownOutcome" -> conflict(unknown);
            case "aroundLostConnection" ->
                conflict(new ProposalRejectedException("Not sent: Connection reset by peer"));
            case "errorResponseException" -> new ErrorResponseException(HttpStatus.CONFLICT, refusal);
            case "ownErrorResponse" -> new OwnErrorResponse(refusal);
            case "insidePlainWrapper" -> new IllegalStateException(conflict(refusal));
            case "plainWrapper" -> new IllegalStateException(refusal);
            case "statusInsideRefusal" -> refusalCausedBy(conflict(new IOException()));
            case "plainAroundUnknownOutcome" -> new IllegalStateException(unknown);
            default -> throw new IllegalArgumentException(name);
        };
    }

    private static Exception refusalCausedBy(Exception cause) {
        Exception refusal = new ProposalRejectedException("Refused.");
        refusal.initCause(cause);
        return refusal;
    }

    private static Exception conflict(Throwable cause) {
        return new ResponseStatusException(HttpStatus.CONFLICT, "The card was charged.", cause);
    }

    @ParameterizedTest
    @EnumSource(names = {"SERVLET", "REACTIVE"})
    void onlyAWrapperWithItsOwnStatusIsLeftToSpring(WebApplicationType stack, CapturedOutput output) throws Exception {
        // Spring Boot's error handler for WebFlux reads only the outermost exception, and ignores ErrorResponse.
        int onlyInMvc = stack == WebApplicationType.SERVLET ? 409 : 500;
        Map<String, String> expected = new TreeMap<>();
        for (String name : List.of(
                "statusException",
                "annotated",
                "inheritedAnnotation",
                "aroundPlainWrapper",
                "aroundUnavailableRead",
                "aroundUnknownOutcome")) {
            expected.put("/throws/" + name, "409");
        }
        for (String name : List.of("errorResponseException", "ownErrorResponse", "insidePlainWrapper")) {
            expected.put("/throws/" + name, String.valueOf(onlyInMvc));
        }
        expected.put("/throws/outermostStatus", "410");
        expected.put("/future/statusException", "409");
        expected.put("/throws/plainWrapper", "503 from raftify, with Retry-After");
        expected.put("/future/plainWrapper", "503 from raftify, with Retry-After");
        expected.put("/throws/statusInsideRefusal", "503 from raftify, with Retry-After");
        expected.put("/customers/ann", "503 from raftify, with Retry-After");
        expected.put("/throws/plainAroundUnknownOutcome", "504 from raftify");

        try (ConfigurableApplicationContext shop = start(stack)) {
            HttpClient http = HttpClient.newHttpClient();
            Map<String, String> actual = new TreeMap<>();
            for (String path : expected.keySet()) {
                actual.put(path, get(http, shop, path));
            }

            assertThat(actual).isEqualTo(expected);
            assertThat(output.getAll()).doesNotContain("Failure in @ExceptionHandler");
            assertThat(get(http, shop, "/throws/aroundLostConnection"))
                    .as("a lost connection to a member is not taken for that of the HTTP client")
                    .isEqualTo("409");
        }
    }

    private static ConfigurableApplicationContext start(WebApplicationType stack) {
        return new SpringApplicationBuilder(Shop.class)
                .web(stack)
                .registerShutdownHook(false)
                .run("--raftify.enabled=false", "--server.address=127.0.0.1", "--server.port=0");
    }

    private static String get(HttpClient http, ConfigurableApplicationContext shop, String path) throws Exception {
        String port = shop.getEnvironment().getRequiredProperty("local.server.port");
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .timeout(Duration.ofMinutes(1))
                .build();
        HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
        return response.statusCode()
                + (response.body().contains(RAFTIFY_PROBLEM) ? " from raftify" : "")
                + (response.headers().firstValue(HttpHeaders.RETRY_AFTER).isPresent() ? ", with Retry-After" : "");
    }
}
