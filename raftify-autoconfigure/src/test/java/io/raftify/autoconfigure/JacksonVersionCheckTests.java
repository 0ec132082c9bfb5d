package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.core.Version;

@NullMarked
class JacksonVersionCheckTests {

    @ParameterizedTest
    @CsvSource({"3, 4, 0", "3, 10, 2", "4, 0, 0"})
    void aLaterMinorVersionGetsOneLine(int major, int minor, int patch) {
        String notice = JacksonVersionCheck.notice(version(major, minor, patch)).orElseThrow();

        assertThat(notice)
                .contains("uses Jackson " + major + "." + minor + "." + patch, "only up to Jackson 3.3.")
                .hasLineCount(1);
    }

    @ParameterizedTest
    @CsvSource({"3, 0, 2", "3, 3, 1", "3, 3, 9"})
    void everyPatchOfATestedMinorVersionGetsNone(int major, int minor, int patch) {
        assertThat(JacksonVersionCheck.notice(version(major, minor, patch))).isEmpty();
    }

    @Test
    void theJacksonOfThisBuildGetsNone() {
        assertThat(JacksonVersionCheck.notice()).isEmpty();
    }

    private static Version version(int major, int minor, int patch) {
        return new Version(major, minor, patch, "", "tools.jackson.core", "jackson-core");
    }
}
