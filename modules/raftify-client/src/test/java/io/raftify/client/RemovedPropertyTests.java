package io.raftify.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.grpc.InsecureChannelCredentials;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Removed properties in a program without Spring. */
@NullMarked
class RemovedPropertyTests {

    private static final String PROPERTY = "raftify.compatibility";

    private final ScriptedMember member = new ScriptedMember();

    @AfterEach
    void stop() {
        System.clearProperty(PROPERTY);
        member.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"preview-4", " PREVIEW_4 ", "preview4", "preview-3"})
    void clientRefusesAnEarlierBehavior(String value) {
        System.setProperty(PROPERTY, value);

        assertThatIllegalStateException()
                .isThrownBy(this::client)
                .withMessageContainingAll(PROPERTY + "=" + value.strip(), "Remove the property");
    }

    @ParameterizedTest
    @ValueSource(strings = {"preview-5", "Preview_5 ", ""})
    void clientAcceptsTodaysBehavior(String value) {
        System.setProperty(PROPERTY, value);

        try (RaftClient client = client()) {
            assertThat(client.call("a", "[]")).isNotNull();
        }
    }

    @Test
    void environmentVariableCountsUnlessASystemPropertyOverridesIt() {
        Map<String, String> environment = Map.of("RAFTIFY_COMPATIBILITY", "preview-4");
        Properties system = new Properties();

        assertThatIllegalStateException()
                .isThrownBy(() -> RemovedProperty.COMPATIBILITY.check(system, environment))
                .withMessageContaining(PROPERTY + "=preview-4");

        system.setProperty(PROPERTY, "preview-5");
        assertThatNoException().isThrownBy(() -> RemovedProperty.COMPATIBILITY.check(system, environment));
    }

    private RaftClient client() {
        return new RaftClient(List.of(member.address()), InsecureChannelCredentials.create(), Duration.ofMinutes(1));
    }
}
