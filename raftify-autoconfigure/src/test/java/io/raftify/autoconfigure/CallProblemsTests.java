package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.IdempotencyKeyReusedException;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.ProposalRejectedException;
import io.raftify.node.ProposalTooLargeException;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.runner.ReactiveWebApplicationContextRunner;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.http.HttpHeaders;
import org.springframework.http.MediaType;
import org.springframework.test.web.reactive.server.WebTestClient;
import org.springframework.test.web.servlet.client.MockMvcWebTestClient;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.bind.annotation.RestControllerAdvice;
import org.springframework.web.context.WebApplicationContext;

/** What HTTP clients are told of calls that had no outcome. */
@Tag("extended")
class CallProblemsTests {

    /** Without a member every call is rejected. */
    private static final String NO_MEMBER = "raftify.enabled=false";

    private final WebApplicationContextRunner mvc =
            new WebApplicationContextRunner().withUserConfiguration(App.class).withPropertyValues(NO_MEMBER);

    private final ReactiveWebApplicationContextRunner flux = new ReactiveWebApplicationContextRunner()
            .withUserConfiguration(App.class)
            .withPropertyValues(NO_MEMBER);

    private void onBoth(Consumer<WebTestClient> test, String... properties) {
        mvc.withPropertyValues(properties).run(context -> test.accept(client(context)));
        flux.withPropertyValues(properties)
                .run(context -> test.accept(
                        WebTestClient.bindToApplicationContext(context).build()));
    }

    private static WebTestClient client(WebApplicationContext context) {
        return MockMvcWebTestClient.bindToApplicationContext(context).build();
    }

    private static WebTestClient.BodyContentSpec problem(WebTestClient http, String path, int status, String type) {
        return http.get()
                .uri(path)
                .exchange()
                .expectStatus()
                .isEqualTo(status)
                .expectHeader()
                .contentType(MediaType.APPLICATION_PROBLEM_JSON)
                .expectBody()
                .jsonPath("$.type")
                .isEqualTo("urn:problem:" + type);
    }

    @Test
    void everyFateHasItsStatus() {
        onBoth(http -> {
            problem(http, "/add", 503, "rejected");
            problem(http, "/total", 503, "read-unavailable");
            problem(http, "/too-large", 413, "refused");
            problem(http, "/unknown", 504, "outcome-unknown")
                    .jsonPath("$.commandId")
                    .isEqualTo("7-1-1");
            for (String again : new String[] {"/add", "/total"}) {
                http.get().uri(again).exchange().expectHeader().valueEquals(HttpHeaders.RETRY_AFTER, "1");
            }
            http.get().uri("/too-large").exchange().expectHeader().doesNotExist(HttpHeaders.RETRY_AFTER);
        });
    }

    @Test
    void messagesAreToldOnlyWhereTheApplicationTellsThoseOfItsErrors() {
        onBoth(http -> assertThat(body(http, "/add")).doesNotContain("counter.add"));
        onBoth(
                http -> assertThat(body(http, "/add")).contains("counter.add"),
                "spring.web.error.include-message=always");
    }

    @Test
    void aReusedKeyIsNotReportedAsNoChange() {
        onBoth(http -> {
            problem(http, "/reused", 422, "refused");
            assertThat(body(http, "/reused"))
                    .contains("already has an outcome", "other arguments", "did not run", "may have been refused")
                    .doesNotContain("Nothing was changed");
        });
    }

    private static String body(WebTestClient http, String path) {
        return http.get()
                .uri(path)
                .exchange()
                .expectBody(String.class)
                .returnResult()
                .getResponseBody();
    }

    @Test
    void theApplicationsOwnHandlerComesFirst() {
        mvc.withUserConfiguration(Own.class)
                .run(context -> assertThat(body(client(context), "/add")).isEqualTo("mine"));
        flux.withUserConfiguration(Own.class)
                .run(context -> assertThat(body(
                                WebTestClient.bindToApplicationContext(context).build(), "/add"))
                        .isEqualTo("mine"));
    }

    @Test
    void theyCanBeSwitchedOff() {
        mvc.run(context -> assertThat(context).hasSingleBean(CallProblems.class));
        mvc.withPropertyValues("raftify.web.problem-details=false")
                .run(context -> assertThat(context).doesNotHaveBean(CallProblems.class));
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import({Counter.class, Api.class})
    static class App {}

    @RestControllerAdvice
    static class Own {

        @ExceptionHandler
        String mine(ProposalRejectedException rejected) {
            return "mine";
        }
    }

    static class Counter {

        @ReplicatedState
        private int total;

        @ReplicatedCommand("counter.add")
        public int add() {
            return ++total;
        }

        @ReplicatedQuery
        public int total() {
            return total;
        }
    }

    @RestController
    static class Api {

        private final Counter counter;

        Api(Counter counter) {
            this.counter = counter;
        }

        @GetMapping("/add")
        int add() {
            return counter.add();
        }

        @GetMapping("/total")
        int total() {
            return counter.total();
        }

        @GetMapping("/too-large")
        int tooLarge() {
            throw new ProposalTooLargeException("2 MB");
        }

        @GetMapping("/reused")
        int reused() {
            throw new IdempotencyKeyReusedException("Reused.");
        }

        @GetMapping("/unknown")
        int unknown() {
            throw new OutcomeUnknownException("Lost.", "7-1-1", () -> null);
        }
    }
}
