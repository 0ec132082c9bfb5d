package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.node.CompactionFailedException;
import io.raftify.node.IdempotencyKeyReusedException;
import io.raftify.node.NoLeaderException;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.ProposalRejectedException;
import io.raftify.node.RaftException;
import io.raftify.node.ReadUnavailableException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.asm.ClassWriter;
import org.springframework.asm.Opcodes;
import org.springframework.asm.Type;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ReactiveWebApplicationContextRunner;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.http.ResponseEntity;
import org.springframework.stereotype.Controller;
import org.springframework.test.web.reactive.server.WebTestClient;
import org.springframework.test.web.servlet.client.MockMvcWebTestClient;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.bind.annotation.RestControllerAdvice;
import org.springframework.web.server.ResponseStatusException;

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

        @GetMapping("/conflict")
        void conflict() {
            throw new ResponseStatusException(HttpStatus.CONFLICT, "Charged.", new NoLeaderException("No leader."));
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

    @RestControllerAdvice
    static class WithReusedKey extends CatchAll {
        @ExceptionHandler
        String reused(IdempotencyKeyReusedException failure) {
            return "mine";
        }
    }

    @RestControllerAdvice
    static class WithEachType extends WithSubtype {
        @ExceptionHandler({ProposalRejectedException.class, ReadUnavailableException.class})
        String later() {
            return "mine";
        }
    }

    @Order(0)
    @RestControllerAdvice
    static class FirstForRefusals {
        @ExceptionHandler
        String refused(ProposalRejectedException failure) {
            return "mine";
        }
    }

    @RestController
    static class ControllerWithReusedKey extends ControllerWithHandler {
        @ExceptionHandler({IdempotencyKeyReusedException.class, Throwable.class})
        String others() {
            return "mine";
        }
    }

    static class AdviceFactory implements FactoryBean<CatchAll> {
        AdviceFactory(AtomicInteger created) {
            created.incrementAndGet();
        }

        @Override
        public CatchAll getObject() {
            return new CatchAll();
        }

        @Override
        public Class<?> getObjectType() {
            return CatchAll.class;
        }
    }

    /** Only an instance knows the type of its product. */
    static class UntypedFactory<T> implements FactoryBean<T> {
        UntypedFactory(AtomicInteger created) {
            created.incrementAndGet();
        }

        @Override
        public @Nullable T getObject() {
            return null;
        }

        @Override
        public @Nullable Class<?> getObjectType() {
            return null;
        }
    }

    /** Defines a controller, one of whose methods returns a class that does not exist. */
    private static final class IncompleteLoader extends ClassLoader {
        IncompleteLoader() {
            super(CatchAllHandlersTests.class.getClassLoader());
        }

        Class<?> controller() {
            ClassWriter writer = new ClassWriter(0);
            writer.visit(Opcodes.V17, Opcodes.ACC_PUBLIC, "example/Reports", null, "java/lang/Object", null);
            writer.visitAnnotation(Type.getDescriptor(Controller.class), true).visitEnd();
            writer.visitMethod(Opcodes.ACC_NATIVE, "report", "()Lexample/Absent;", null, null)
                    .visitEnd();
            byte[] bytes = writer.toByteArray();
            return defineClass("example.Reports", bytes, 0, bytes.length);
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
            expect(http, "/conflict", 500).expectBody(String.class).isEqualTo("mine");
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
        start(WithEachType.class);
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
    void handlerForOneKindOfRefusalDoesNotExcuseTheCatchAll(CapturedOutput output) {
        onBoth(WithReusedKey.class, http -> {
            expect(http, "/add", 500);
            expect(http, "/unknown", 500);
        });

        assertThat(warnings(output)).hasSize(2).allMatch(line -> line.contains("WithReusedKey.anything"));
    }

    @Test
    void warningListsOnlyTheHiddenResponses(CapturedOutput output) {
        start(WithSubtype.class);
        start(CatchAll.class, FirstForRefusals.class);

        assertThat(warnings(output))
                .satisfiesExactly(
                        line -> assertThat(line)
                                .contains("WithSubtype.anything", "refused call", "unavailable read")
                                .doesNotContain("unknown outcome"),
                        line -> assertThat(line)
                                .contains("CatchAll.anything", "unavailable read", "unknown outcome")
                                .doesNotContain("refused call"));
    }

    @Test
    void handlerThatSpringChoosesIsNamed(CapturedOutput output) {
        start(ControllerWithReusedKey.class);

        assertThat(warnings(output)).singleElement().asString().contains("ControllerWithReusedKey.unchecked");
    }

    @Test
    void controllerThatNamesAnAbsentClassIsSkipped(CapturedOutput output) {
        try (GenericApplicationContext parent = new GenericApplicationContext()) {
            RootBeanDefinition controller = new RootBeanDefinition(new IncompleteLoader().controller());
            controller.setLazyInit(true);
            parent.registerBeanDefinition("reports", controller);
            parent.refresh();

            new WebApplicationContextRunner()
                    .withParent(parent)
                    .withConfiguration(AutoConfigurations.of(RaftifyWebAutoConfiguration.class))
                    .withUserConfiguration(CatchAll.class)
                    .run(context -> assertThat(context).hasNotFailed());
        }

        assertThat(output.getAll()).contains("bean 'reports'", "example.Absent");
        assertThat(warnings(output)).singleElement().asString().contains("CatchAll.anything");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void lazyFactoryBeansAreNotCreated(boolean inParent, CapturedOutput output) {
        AtomicInteger created = new AtomicInteger();
        try (GenericApplicationContext parent = new GenericApplicationContext();
                GenericApplicationContext child = new GenericApplicationContext(parent)) {
            GenericApplicationContext owner = inParent ? parent : child;
            owner.registerBean(AdviceFactory.class, () -> new AdviceFactory(created), bean -> bean.setLazyInit(true));
            owner.registerBean(
                    UntypedFactory.class, () -> new UntypedFactory<>(created), bean -> bean.setLazyInit(true));
            child.registerBean(CatchAllHandlerCheck.class, () -> new CatchAllHandlerCheck(child.getBeanFactory()));
            parent.refresh();
            child.refresh();
        }

        assertThat(created).hasValue(0);
        assertThat(warnings(output)).singleElement().asString().contains("CatchAll.anything");
    }

    @Test
    void exceptionWithoutAResponseStaysUnhandled() {
        RaftException other = new CompactionFailedException("The disk is full.", Map.of());

        assertThatThrownBy(() -> RaftResponses.of(other)).isSameAs(other);
    }
}
