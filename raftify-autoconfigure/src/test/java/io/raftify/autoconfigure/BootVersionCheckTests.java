package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BootVersionCheckTests {

    @ParameterizedTest
    @ValueSource(strings = {"2.7.18", "3.5.0"})
    void olderVersionIsToldTheVersionNeeded(String version) {
        assertThatThrownBy(() -> BootVersionCheck.check(version))
                .hasMessage("raftify needs Spring Boot 4.0 or later, but this application uses " + version + ".");
    }

    @ParameterizedTest
    @ValueSource(strings = {"4.0.0", "4.2.0-M1", "10.0.0"})
    void laterVersionIsAccepted(String version) {
        assertThatNoException().isThrownBy(() -> BootVersionCheck.check(version));
    }
}
