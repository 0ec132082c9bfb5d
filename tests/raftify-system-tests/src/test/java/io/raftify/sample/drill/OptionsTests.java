package io.raftify.sample.drill;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
class OptionsTests {

    @ParameterizedTest
    @ValueSource(strings = {"failover", "power-cut", "grow"})
    void membersOfADrillWithoutARateSkipTheOptimizingCompiler(String drill) {
        assertThat(jvmOptions(drill)).contains("-XX:TieredStopAtLevel=1");
    }

    @Test
    void membersUnderMeasuredLoadKeepIt() {
        assertThat(jvmOptions("load")).containsExactly("-Xmx512m");
    }

    @Test
    void givenOptionsReplaceTheDefaults() {
        assertThat(jvmOptions("failover", "--jvm-options", "-Xmx1g")).containsExactly("-Xmx1g");
    }

    private static List<String> jvmOptions(String... arguments) {
        return Options.parse(arguments[0], arguments).jvmOptions();
    }
}
