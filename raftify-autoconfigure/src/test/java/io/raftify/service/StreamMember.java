package io.raftify.service;

import io.raftify.member.FreePorts;
import io.raftify.node.RaftNode;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.grpc.server.lifecycle.GrpcServerLifecycle;

/** A single member with Spring Boot's gRPC server. */
@NullMarked
record StreamMember(ConfigurableApplicationContext context) implements AutoCloseable {

    @EnableAutoConfiguration
    static class Application {}

    static StreamMember start(Path directory, Class<?> beans, String... properties) {
        ConfigurableApplicationContext context = new SpringApplicationBuilder(Application.class, beans)
                .web(WebApplicationType.NONE)
                .registerShutdownHook(false)
                .properties(properties)
                .run(
                        "--raftify.service.enabled=true",
                        "--spring.grpc.server.address=127.0.0.1",
                        "--spring.grpc.server.port=${test.port:0}",
                        "--spring.grpc.server.shutdown.grace-period=10m",
                        "--raftify.node-id=n1",
                        "--raftify.cluster.peers.n1=127.0.0.1:"
                                + FreePorts.find(1).get(0),
                        "--raftify.determinism.check=off",
                        "--raftify.proposal.timeout=60s",
                        "--raftify.read.timeout=60s",
                        "--raftify.data-dir=" + directory);
        RawStream.eventually(() -> context.getBean(RaftNode.class).status().leading());
        return new StreamMember(context);
    }

    int port() {
        return context.getBean(GrpcServerLifecycle.class).getPort();
    }

    RawStream open() {
        return new RawStream(port(), true);
    }

    @Override
    public void close() {
        context.close();
    }
}
