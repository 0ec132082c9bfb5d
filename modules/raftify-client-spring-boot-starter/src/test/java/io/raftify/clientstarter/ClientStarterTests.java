package io.raftify.clientstarter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.node.ProposalRejectedException;
import io.raftify.replication.ImportReplicatedBean;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.ClassUtils;

/** The class path of this module is that of an application with the client starter alone. */
@NullMarked
class ClientStarterTests {

    interface Stock {
        @ReplicatedCommand("stock.add")
        int add(String sku, int quantity);
    }

    @EnableAutoConfiguration
    @ImportReplicatedBean(name = "stock", type = Stock.class)
    static class Application {}

    @Test
    void bringsNeitherEngineNorLmdb() {
        assertThat(ClassUtils.isPresent("com.alipay.sofa.jraft.Node", null)).isFalse();
        assertThat(ClassUtils.isPresent("org.lmdbjava.Env", null)).isFalse();
    }

    @Tag("extended")
    @Test
    void callsAServerAndReportsThatItServesNoClients() throws IOException {
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .build()
                .start();
        try (ConfigurableApplicationContext context = SpringApplication.run(
                Application.class,
                "--raftify.client.members=127.0.0.1:" + server.getPort(),
                "--raftify.client.timeout=5s")) {
            assertThatExceptionOfType(ProposalRejectedException.class)
                    .isThrownBy(() -> context.getBean(Stock.class).add("pen", 1))
                    .withMessageContaining("raftify.service.enabled");
        } finally {
            server.shutdownNow();
        }
    }

    @Test
    void namesTheMissingProperty() {
        assertThatThrownBy(() -> SpringApplication.run(Application.class))
                .hasStackTraceContaining("'raftify.client.members' is not set");
    }
}
