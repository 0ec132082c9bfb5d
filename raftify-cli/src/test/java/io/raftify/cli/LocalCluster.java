package io.raftify.cli;

import io.raftify.node.RaftNode;
import io.raftify.testing.LocalMembers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.io.DefaultResourceLoader;

/** The members n1, n2 and n3 of an application, in this JVM. Also compiles against preview 1. */
final class LocalCluster implements AutoCloseable {

    static final List<String> IDS = List.of("n1", "n2", "n3");

    @EnableAutoConfiguration
    static class LedgerApplication {

        @Bean
        Ledger ledger() {
            return new Ledger();
        }
    }

    private final LocalMembers<ConfigurableApplicationContext> members = new LocalMembers<>();

    /** @param directory holds one data directory per member */
    LocalCluster(Class<?> application, Path directory, List<Integer> ports, String... properties) {
        List<String> options = new ArrayList<>(List.of(properties));
        options.add("--server.port=0");
        options.add("--spring.grpc.server.enabled=false");
        IDS.forEach(id -> members.usePort(id, ports.get(IDS.indexOf(id))));
        for (String id : IDS) {
            String[] arguments = members.arguments(id, directory.resolve(id), IDS, options);
            CompletableFuture<Boolean> loggingReady = new CompletableFuture<>();
            SpringApplicationBuilder builder = new SpringApplicationBuilder(
                            new DefaultResourceLoader(application.getClassLoader()), application)
                    .properties("raftify.proposal.timeout=60s", "raftify.read.timeout=60s")
                    .initializers(context -> loggingReady.complete(true))
                    .registerShutdownHook(false);
            // A member waits for a leader at startup, but logging must not be initialized by two threads at once.
            CompletableFuture<?> started = members.startInBackground(id, () -> builder.run(arguments));
            CompletableFuture.anyOf(loggingReady, started).join();
        }
    }

    /** Waits until the member has started. */
    ConfigurableApplicationContext member(String id) {
        return members.context(id);
    }

    @Override
    public void close() {
        members.stopLeaderLast(member ->
                member.isActive() && member.getBean(RaftNode.class).status().leading());
    }
}
