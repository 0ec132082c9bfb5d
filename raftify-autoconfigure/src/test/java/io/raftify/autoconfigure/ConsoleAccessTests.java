package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.console.ActivityHistory;
import io.raftify.console.RaftConsoleEndpoint;
import io.raftify.replication.ReplicatedStateMachine;
import io.raftify.testnode.SingleMemberNode;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

@NullMarked
class ConsoleAccessTests {

    private static final String EXPOSED = "management.endpoints.web.exposure.include=raftconsole";

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(
                    AutoConfigurations.of(RaftifyAutoConfiguration.class, RaftifyMonitoringAutoConfiguration.class))
            .withUserConfiguration(OneMember.class)
            .withPropertyValues(
                    "raftify.node-id=n1", "raftify.storage.type=memory", "raftify.cluster.peers.n1=127.0.0.1:7400");

    @Test
    void consoleFollowsExposureAndAccess() {
        runner.withPropertyValues(EXPOSED).run(context -> assertThat(context).hasSingleBean(RaftConsoleEndpoint.class));
        runner.run(context ->
                assertThat(context).doesNotHaveBean(RaftConsoleEndpoint.class).doesNotHaveBean(ActivityHistory.class));
        runner.withPropertyValues(EXPOSED, "management.endpoints.access.max-permitted=NONE")
                .run(context -> assertThat(context).doesNotHaveBean(RaftConsoleEndpoint.class));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"docs/troubleshooting.md", "javascript:void(0)", "https://", "https://docs.example.com/a#b"})
    void troubleshootingUrlMustBeTheAddressOfAPage(String url) {
        runner.withPropertyValues(EXPOSED, RaftConsoleEndpoint.TROUBLESHOOTING_URL + "=" + url)
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessageContainingAll(url, RaftConsoleEndpoint.TROUBLESHOOTING_URL));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "https://docs.example.com/troubleshooting.html"})
    void troubleshootingUrlMayBeEmptyOrAWebAddress(String url) {
        runner.withPropertyValues(EXPOSED, RaftConsoleEndpoint.TROUBLESHOOTING_URL + "=" + url)
                .run(context -> assertThat(context).hasSingleBean(RaftConsoleEndpoint.class));
    }

    @Configuration(proxyBeanMethods = false)
    static class OneMember {

        @Bean
        SingleMemberNode node(ReplicatedStateMachine stateMachine) {
            return new SingleMemberNode("n1", stateMachine);
        }
    }
}
