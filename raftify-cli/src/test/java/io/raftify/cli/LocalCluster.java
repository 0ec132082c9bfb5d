package io.raftify.cli;

import io.raftify.node.RaftNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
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

    private final Map<String, CompletableFuture<ConfigurableApplicationContext>> members = new TreeMap<>();

    /** @param directory holds one data directory per member */
    LocalCluster(Class<?> application, Path directory, List<Integer> ports, String... properties) {
        for (String id : IDS) {
            List<String> arguments = new ArrayList<>(List.of(properties));
            arguments.add("--raftify.node-id=" + id);
            arguments.add("--raftify.data-dir=" + directory.resolve(id));
            arguments.add("--server.port=0");
            arguments.add("--spring.grpc.server.enabled=false");
            IDS.forEach(peer ->
                    arguments.add("--raftify.cluster.peers." + peer + "=127.0.0.1:" + ports.get(IDS.indexOf(peer))));
            CompletableFuture<Boolean> loggingReady = new CompletableFuture<>();
            SpringApplicationBuilder builder = new SpringApplicationBuilder(
                            new DefaultResourceLoader(application.getClassLoader()), application)
                    .properties("raftify.proposal.timeout=60s", "raftify.read.timeout=60s")
                    .initializers(context -> loggingReady.complete(true))
                    .registerShutdownHook(false);
            // A member waits for a leader at startup, but logging must not be initialized by two threads at once.
            members.put(
                    id,
                    CompletableFuture.supplyAsync(
                            () -> builder.run(arguments.toArray(String[]::new)), task -> new Thread(task).start()));
            CompletableFuture.anyOf(loggingReady, members.get(id)).join();
        }
    }

    /** Waits until the member has started. */
    ConfigurableApplicationContext member(String id) {
        return members.get(id).join();
    }

    @Override
    public void close() {
        members.values().stream()
                .map(member -> member.exceptionally(failed -> null).join())
                .filter(Objects::nonNull)
                .filter(ConfigurableApplicationContext::isActive)
                .collect(Collectors.partitioningBy(
                        member -> member.getBean(RaftNode.class).status().leading()))
                .values()
                .forEach(group -> group.forEach(ConfigurableApplicationContext::close));
    }
}
