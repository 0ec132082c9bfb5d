package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
class ObsoletePropertiesTests {

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(RaftifyAutoConfiguration.class))
            .withPropertyValues("raftify.enabled=false");

    @ParameterizedTest
    @ValueSource(strings = {"give-up-after", "giveUpAfter"})
    void obsoletePropertyLogsItsReplacement(String name, CapturedOutput output) {
        runner.run(context -> assertThat(output).doesNotContain("is ignored"));

        runner.withPropertyValues("raftify.proposal." + name + "=2m")
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(output).contains("'raftify.proposal.give-up-after' is ignored", "'raftify.proposal.timeout'");
    }
}
