package io.raftify.chaos.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.RaftNode;
import io.raftify.testing.LocalMembers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;

/** Repairs a running member with replicated beans, which has more files open than a {@link SweptMember}. */
@NullMarked
final class SpringRepair {

    private static final List<String> IDS = LocalMembers.ids(3);
    private static final List<String> OPTIONS = List.of(
            "--spring.grpc.server.enabled=false",
            "--raftify.cluster.name=repair",
            "--raftify.election.timeout=3s",
            "--raftify.proposal.timeout=60s",
            "--raftify.read.timeout=60s");

    private SpringRepair() {}

    /** Runs three members below the directory. */
    static void run(Path directory) throws IOException {
        // Applications that start together would reset Logback at the same time.
        System.setProperty(LoggingSystem.SYSTEM_PROPERTY, LoggingSystem.NONE);
        try (LocalMembers<ConfigurableApplicationContext> members = new LocalMembers<>()) {
            LocalMembers.together(
                    IDS,
                    id -> members.start(id, () -> start(members.arguments(id, directory.resolve(id), IDS, OPTIONS))));
            Counter counter = members.context("n1").getBean(Counter.class);
            counter.increment();
            assertThat(counter.value()).isEqualTo(1);
            Path data = directory.resolve("n1");
            Files.write(data.resolve("log/0000000000000001.log"), new byte[] {1, 2, 3, 4}, StandardOpenOption.WRITE);

            RaftNode damaged = members.context("n1").getBean(RaftNode.class);
            assertThat(damaged.repair(Duration.ofMinutes(2)).join()).isTrue();

            assertThat(data.resolve("repair/1/replay/exposed.v1")).exists();
            counter.increment();
            assertThat(counter.value()).isEqualTo(2);
        }
    }

    private static ConfigurableApplicationContext start(String[] arguments) {
        return new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .bannerMode(Banner.Mode.OFF)
                .registerShutdownHook(false)
                .run(arguments);
    }

    @EnableAutoConfiguration
    @Import(Counter.class)
    static class Application {}

    static class Counter {

        @ReplicatedState
        private long value;

        @ReplicatedCommand("counter.increment")
        public void increment() {
            value++;
        }

        @ReplicatedQuery
        public long value() {
            return value;
        }
    }
}
