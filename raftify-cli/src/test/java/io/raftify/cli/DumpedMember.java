package io.raftify.cli;

import static org.awaitility.Awaitility.await;

import io.raftify.member.FreePorts;
import io.raftify.node.RaftNode;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;

/** A single member that writes the data for the tests of {@code dump}. */
@NullMarked
record DumpedMember(ConfigurableApplicationContext context) implements AutoCloseable {

    @EnableAutoConfiguration
    static class Application {}

    /** The bean has the name {@code shop}. */
    static DumpedMember start(Path dataDir, Class<?> bean, String... arguments) {
        return new DumpedMember(new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .registerShutdownHook(false)
                .initializers((GenericApplicationContext context) -> context.registerBean("shop", bean))
                .properties(
                        "spring.grpc.server.enabled=false",
                        "raftify.node-id=dumped",
                        "raftify.data-dir=" + dataDir,
                        "raftify.cluster.peers.dumped=127.0.0.1:" + FreePorts.one(),
                        "raftify.proposal.timeout=60s",
                        "raftify.read.timeout=60s")
                .run(arguments));
    }

    <T> T bean(Class<T> type) {
        return context.getBean(type);
    }

    /** Takes a snapshot, waits until it is merged, and returns its index. */
    long snapshot() {
        long index = bean(RaftNode.class).snapshot().join();
        await().atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofMillis(10))
                .until(() -> Thread.getAllStackTraces().keySet().stream()
                        .noneMatch(thread -> thread.getName().startsWith("raftify-dumped-merge")));
        return index;
    }

    Path backUp(Path file) throws IOException {
        try (OutputStream out = Files.newOutputStream(file)) {
            bean(RaftNode.class).backUp(out);
        }
        return file;
    }

    @Override
    public void close() {
        context.close();
    }
}
