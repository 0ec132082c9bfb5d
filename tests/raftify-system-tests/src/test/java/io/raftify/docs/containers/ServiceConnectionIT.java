package io.raftify.docs.containers;

import static io.raftify.docs.containers.SampleImage.IMAGE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.node.RaftNode;
import io.raftify.replication.ImportReplicatedBean;
import io.raftify.test.containers.RaftClusterContainer;
import io.raftify.test.containers.RaftContainerNode;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.testcontainers.service.connection.ServiceConnection;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.test.annotation.DirtiesContext;
import org.testcontainers.junit.jupiter.Container;
import org.testcontainers.junit.jupiter.Testcontainers;

/** The properties are those of production, which the connection must replace. */
@Tag("slow")
@DirtiesContext
@Testcontainers(disabledWithoutDocker = true)
@SpringBootTest(
        classes = ServiceConnectionIT.Kiosk.class,
        properties = {
            "raftify.client.ssl.bundle=production",
            "raftify.client.cluster-name=production",
            "raftify.client.timeout=60s"
        })
class ServiceConnectionIT {

    @Container
    @ServiceConnection
    static RaftClusterContainer cluster = new RaftClusterContainer(IMAGE);

    @Test
    void survivesACrash(@Autowired Seats seats) {
        RaftContainerNode leader = cluster.leader();
        cluster.kill(leader);
        assertThat(seats.hold(1, 7, "order-1", null)).isInTheFuture();
        cluster.restart(leader);
    }

    @Test
    void survivesAPartition(@Autowired Seats seats) {
        assertThat(seats.hold(1, 8, "order-2", null)).isInTheFuture();
        cluster.cut(cluster.leader());
        assertThat(seats.hold(1, 9, "order-3", null)).isInTheFuture();
        cluster.heal();
    }

    /** Starts the application as a main class for spring-boot:test-run does. */
    @Test
    void containerBeanNeedsNoPropertyAndKeepsItsAddress() {
        RaftContainerNode node;
        try (ConfigurableApplicationContext context = SpringApplication.from(Kiosk::main)
                .with(Containers.class)
                .run("--server.port=0")
                .getApplicationContext()) {
            RaftClusterContainer single = context.getBean(RaftClusterContainer.class);
            Seats seats = context.getBean(Seats.class);
            assertThat(context.getBeansOfType(RaftNode.class)).isEmpty();
            assertThat(seats.hold(1, 7, "first", null)).isInTheFuture();

            node = single.leader();
            single.kill(node);
            single.restart(node);

            assertThatThrownBy(() -> seats.hold(1, 7, "second", null)).hasStackTraceContaining("SeatTakenException");
        }
        assertThat(node.isRunning()).isFalse();
    }

    interface Seats {

        @ReplicatedCommand("box-office.hold")
        Instant hold(int show, int seat, String orderId, @Nullable CommandContext context);
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @ImportReplicatedBean(name = "boxOffice", type = Seats.class)
    static class Kiosk {

        public static void main(String[] arguments) {
            SpringApplication.run(Kiosk.class, arguments);
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class Containers {

        @Bean
        @ServiceConnection
        RaftClusterContainer cluster() {
            return new RaftClusterContainer(IMAGE).withNodes(1);
        }
    }
}
