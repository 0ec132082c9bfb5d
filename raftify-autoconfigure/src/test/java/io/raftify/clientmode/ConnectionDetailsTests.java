package io.raftify.clientmode;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.autoconfigure.ConditionalOnClient;
import io.raftify.autoconfigure.RaftifyAutoConfiguration;
import io.raftify.connection.RaftConnectionDetails;
import io.raftify.member.FreePorts;
import io.raftify.node.RaftNode;
import io.raftify.replication.client.RemoteCluster;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

class ConnectionDetailsTests {

    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    AopAutoConfiguration.class, RaftifyAutoConfiguration.class, RaftifyClientAutoConfiguration.class));

    @Test
    void detailsMakeAClientWithoutProperties() {
        application
                .withUserConfiguration(Details.class)
                .run(context ->
                        assertThat(context).hasSingleBean(RemoteCluster.class).doesNotHaveBean(RaftNode.class));
    }

    @Test
    void conditionThatCameTooEarlyFailsTheStartUnlessThePropertyIsSet() {
        ApplicationContextRunner early = application.withUserConfiguration(OnlyOnClients.class, Details.class);

        early.run(context -> assertThat(context).getFailure().hasMessageContaining("OnlyOnClients"));
        early.withPropertyValues("raftify.client.members=any")
                .run(context -> assertThat(context).hasSingleBean(OnlyOnClients.class));
    }

    @Test
    void detailsEndDiscoveryButKeepTlsAndTheName() {
        ClientProperties configured = new ClientProperties(
                List.of("a:1"),
                Duration.ofSeconds(1),
                new ClientProperties.Ssl("tls"),
                false,
                "shop",
                true,
                true,
                true);

        assertThat(configured.overriddenBy(() -> List.of("b:2")))
                .isEqualTo(new ClientProperties(
                        List.of("b:2"), configured.timeout(), configured.ssl(), false, "shop", false, true, true));
    }

    @Configuration(proxyBeanMethods = false)
    static class Details {

        @Bean
        RaftConnectionDetails details() {
            return () -> List.of("127.0.0.1:" + FreePorts.one());
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClient
    static class OnlyOnClients {}
}
