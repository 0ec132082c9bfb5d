package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.MapPropertySource;

/** A configuration server adds its properties in an initializer, after Spring Boot has read those of {@code spring.main}. */
@NullMarked
class MemberKeepAliveTests {

    static class Application {}

    @Test
    void memberStaysAlive() {
        assertThat(staysAlive("remote", Map.of())).isTrue();
        assertThat(staysAlive("remote", Map.of("spring.main.keep-alive", "true")))
                .isTrue();
    }

    @Test
    void memberCanReadThatItStaysAlive() {
        try (ConfigurableApplicationContext context = application().run()) {
            assertThat(context.getEnvironment().getProperty("spring.main.keep-alive"))
                    .isEqualTo("true");
        }
    }

    @Test
    void applicationThatLearnsLateThatItHasNoMemberEnds() {
        assertThat(staysAlive("remote", Map.of("raftify.client.members", "127.0.0.1:9101")))
                .isFalse();
        assertThat(staysAlive("remote", Map.of("raftify.enabled", "false"))).isFalse();
    }

    @Test
    void bootstrapContextKeepsNothingAlive() {
        assertThat(staysAlive("bootstrap", Map.of())).isFalse();
    }

    /** Each of these events can have a listener that throws. The application may also ask for the thread itself. */
    @ParameterizedTest
    @MethodSource("eventsOfTheStart")
    void failedStartLeavesNoThread(Class<?> failing, Map<String, Object> properties) {
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        SpringApplication application = application();
        application.setDefaultProperties(properties);
        ApplicationListener<ApplicationEvent> listener = event -> {
            if (failing.isInstance(event)) {
                throw new IllegalStateException("refused by the test");
            }
        };
        // As a bean, it follows the listeners of Spring Boot.
        application.addInitializers(context -> context.getBeanFactory().registerSingleton("listener", listener));

        assertThatIllegalStateException().isThrownBy(application::run).withMessage("refused by the test");

        awaitEndOfThreadsSince(before);
    }

    static Stream<Arguments> eventsOfTheStart() {
        return Stream.of(ContextRefreshedEvent.class, ApplicationStartedEvent.class, ApplicationReadyEvent.class)
                .flatMap(event -> Stream.of(
                        Arguments.of(event, Map.of()), Arguments.of(event, Map.of("spring.main.keep-alive", "true"))));
    }

    @Test
    void closedChildContextLeavesTheMemberAlive() {
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        try (ConfigurableApplicationContext context = application().run()) {
            try (GenericApplicationContext child = new GenericApplicationContext(context)) {
                child.refresh();
            }

            await().pollInSameThread()
                    .during(Duration.ofMillis(200))
                    .until(() -> !threadsSince(before).isEmpty());
        }
    }

    private static boolean staysAlive(String source, Map<String, Object> properties) {
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        SpringApplication application = application();
        application.addInitializers(context ->
                context.getEnvironment().getPropertySources().addFirst(new MapPropertySource(source, properties)));
        ConfigurableApplicationContext context = application.run();
        boolean alive = !threadsSince(before).isEmpty();
        context.close();
        awaitEndOfThreadsSince(before);
        return alive;
    }

    private static SpringApplication application() {
        SpringApplication application = new SpringApplication(Application.class);
        application.setWebApplicationType(WebApplicationType.NONE);
        return application;
    }

    private static void awaitEndOfThreadsSince(Set<Thread> before) {
        await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .untilAsserted(() -> assertThat(threadsSince(before)).isEmpty());
    }

    /** The new threads that keep the process running. The name excludes Spring Boot's short-lived thread for preinitialization. */
    private static List<Thread> threadsSince(Set<Thread> before) {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().equals("keep-alive"))
                .filter(thread -> !thread.isDaemon() && !before.contains(thread))
                .toList();
    }
}
