package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.node.CompactionFailedException;
import io.raftify.node.NoLeaderException;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.RaftException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ReactiveWebApplicationContextRunner;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.http.HttpHeaders;
import org.springframework.http.ProblemDetail;
import org.springframework.http.ResponseEntity;
import org.springframework.test.web.reactive.server.WebTestClient;
import org.springframework.test.web.servlet.client.MockMvcWebTestClient;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.bind.annotation.RestControllerAdvice;

/** An application whose own handler takes every exception. */
@NullMarked
@Tag("extended")
@ExtendWith(OutputCaptureExtension.class)
class CatchAllHandlersTests {

    @RestControllerAdvice
    static class CatchAll {
        @ExceptionHandler(Exception.class)
        ResponseEntity<String> anything() {
            return ResponseEntity.internalServerError().body("mine");
        }
    }

    @RestControllerAdvice
    static class Repaired extends CatchAll {
        @ExceptionHandler
        ResponseEntity<ProblemDetail> raftify(RaftException failure) {
            return RaftResponses.of(failure);
        }
    }

    @RestController
    static class Wrapping {
        @GetMapping("/wrapped")
        void wrapped() {
            throw new IllegalStateException("The card was charged.", new NoLeaderException("No leader."));
        }
    }

    @RestController
    static class ControllerWithHandler {
        @ExceptionHandler
        String unchecked(RuntimeException failure) {
            return "mine";
        }
    }

    @RestControllerAdvice
    static class ForThrowable {
        @ExceptionHandler({IllegalStateException.class, Throwable.class})
        String thrown() {
            return "mine";
        }
    }

    @RestControllerAdvice
    static class Specific {
        @ExceptionHandler
        String invalid(IllegalArgumentException failure) {
            return "mine";
        }
    }

    @RestControllerAdvice
    static class WithSubtype extends CatchAll {
        @ExceptionHandler
        String unknown(OutcomeUnknownException failure) {
            return "mine";
        }
    }

    @Order(0)
    @RestControllerAdvice
    static class First extends Repaired {}

    @Order(0)
    @RestControllerAdvice(assignableTypes = Wrapping.class)
    static class FirstForOneController extends Repaired {}

    @RestControllerAdvice
    static class FirstByInterface extends Repaired implements Ordered {
        @Override
        public int getOrder() {
            return 0;
        }
    }

    @Lazy
    @RestControllerAdvice
    static class LazyCatchAll extends CatchAll {
        LazyCatchAll() {
            throw new IllegalStateException("The database is not reachable yet.");
        }
    }

    private static void onBoth(Class<?> advice, Consumer<WebTestClient> test) {
        Class<?>[] beans = {advice, Wrapping.class, CallProblemsTests.App.class};
        new WebApplicationContextRunner()
                .withUserConfiguration(beans)
                .withPropertyValues("raftify.enabled=false")
                .run(context -> test.accept(MockMvcWebTestClient.bindToApplicationContext(context)
                        .configureClient()
                        .responseTimeout(Duration.ofMinutes(1))
                        .build()));
        new ReactiveWebApplicationContextRunner()
                .withUserConfiguration(beans)
                .withPropertyValues("raftify.enabled=false")
                .run(context -> test.accept(WebTestClient.bindToApplicationContext(context)
                        .configureClient()
                        .responseTimeout(Duration.ofMinutes(1))
                        .build()));
    }

    private static void start(Class<?>... beans) {
        new WebApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(RaftifyWebAutoConfiguration.class))
                .withUserConfiguration(beans)
                .run(context -> assertThat(context).hasNotFailed());
    }

    private static WebTestClient.ResponseSpec expect(WebTestClient http, String path, int status) {
        return http.get().uri(path).exchange().expectStatus().isEqualTo(status);
    }

    private static List<String> warnings(CapturedOutput output) {
        return output.getAll()
                .lines()
                .filter(line -> line.contains("hides raftify's responses"))
                .toList();
    }

    @Test
    void startNamesTheHandlerAndShowsTheRemedy(CapturedOutput output) {
        onBoth(CatchAll.class, http -> expect(http, "/add", 500));

        assertThat(warnings(output)).hasSize(2).allMatch(line -> line.contains("CatchAll.anything"));
        assertThat(output.getAll()).contains("raftify(RaftException failure)", "return RaftResponses.of(failure);");
    }

    @Test
    void remedyRestoresTheResponsesAndEndsTheWarning(CapturedOutput output) {
        onBoth(Repaired.class, http -> {
            expect(http, "/add", 503).expectHeader().valueEquals(HttpHeaders.RETRY_AFTER, "1");
            expect(http, "/total", 503).expectHeader().valueEquals(HttpHeaders.RETRY_AFTER, "1");
            expect(http, "/too-large", 413);
            expect(http, "/reused", 422);
            expect(http, "/unknown", 504).expectBody().jsonPath("$.commandId").isEqualTo("7-1-1");
            expect(http, "/wrapped", 500).expectBody(String.class).isEqualTo("mine");
        });

        assertThat(warnings(output)).isEmpty();
    }

    @Test
    void everyHandlerThatHidesTheResponsesIsNamed(CapturedOutput output) {
        start(ControllerWithHandler.class, ForThrowable.class, FirstForOneController.class);

        assertThat(warnings(output))
                .satisfiesExactly(
                        line -> assertThat(line).contains("ControllerWithHandler.unchecked", "every RuntimeException"),
                        line -> assertThat(line).contains("ForThrowable.thrown", "every Throwable"));
    }

    @Test
    void handlersThatHideNothingAreNotNamed(CapturedOutput output) {
        start(Specific.class);
        start(WithSubtype.class);
        start(CatchAll.class, First.class);
        start(CatchAll.class, FirstByInterface.class);

        assertThat(warnings(output)).isEmpty();
    }

    @Test
    void lazyAdviceIsNamedWithoutBeingCreated(CapturedOutput output) {
        start(LazyCatchAll.class);

        assertThat(warnings(output)).singleElement().asString().contains("LazyCatchAll.anything");
    }

    @Test
    void exceptionWithoutAResponseStaysUnhandled() {
        RaftException other = new CompactionFailedException("The disk is full.", Map.of());

        assertThatThrownBy(() -> RaftResponses.of(other)).isSameAs(other);
    }
}
