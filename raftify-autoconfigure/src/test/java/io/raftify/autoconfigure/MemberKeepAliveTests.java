package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.context.ConfigurableApplicationContext;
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
        SpringApplication application = new SpringApplication(Application.class);
        application.setWebApplicationType(WebApplicationType.NONE);
        try (ConfigurableApplicationContext context = application.run()) {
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

    private static boolean staysAlive(String source, Map<String, Object> properties) {
        SpringApplication application = new SpringApplication(Application.class);
        application.setWebApplicationType(WebApplicationType.NONE);
        application.addInitializers(context ->
                context.getEnvironment().getPropertySources().addFirst(new MapPropertySource(source, properties)));
        application.run().close();
        return application.isKeepAlive();
    }
}
