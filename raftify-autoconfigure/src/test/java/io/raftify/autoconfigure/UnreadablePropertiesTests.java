package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.env.MapPropertySource;
import org.springframework.mock.env.MockEnvironment;

/** A property cannot be read, and only a check that logs would read it. */
@NullMarked
@ExtendWith(OutputCaptureExtension.class)
class UnreadablePropertiesTests {

    /** Fails like a source that decrypts a value when it is read. */
    private static final class Encrypted extends MapPropertySource {

        Encrypted(String property) {
            super("encrypted", Map.of(property, "secret"));
        }

        @Override
        public @Nullable Object getProperty(String property) {
            if (containsProperty(property)) {
                throw new IllegalStateException("The key is missing.");
            }
            return null;
        }
    }

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(RaftifyAutoConfiguration.class))
            .withPropertyValues("raftify.enabled=false");

    @Test
    void unknownPropertyDoesNotStopTheStart(CapturedOutput output) {
        runner.withInitializer(
                        context -> context.getEnvironment().getPropertySources().addLast(new Encrypted("raftify.own")))
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(output.getAll()).contains("could not check the names of the properties", "The key is missing.");
    }

    @Test
    void switchThatOnlyWarnsDoesNotStopAStartWithAot(CapturedOutput output) {
        MockEnvironment environment = new MockEnvironment().withProperty("raftify.service.enabled", "${unset}");

        AotCheck.compare(environment, "raftify.client.members", false);
        AotCheck.compare(environment, "raftify.service.coordination", false);
        AotCheck.compare(environment, "raftify.service.enabled", false);

        assertThat(output.getAll()).containsOnlyOnce("could not check the property 'raftify.service.enabled'");
        assertThatThrownBy(() -> AotCheck.compare(environment, "raftify.service.coordination", true))
                .isInstanceOf(ConfigurationException.class);
    }
}
