package com.example.behavior;

import static java.util.Objects.requireNonNull;

import io.raftify.member.FreePorts;
import io.raftify.node.RaftNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;

/** Starts the members and clients of one program on loopback, and closes them afterwards. A property is written as {@code name=value}. */
final class Applications implements AutoCloseable {

    private final Path directory;
    private final List<ConfigurableApplicationContext> started = new CopyOnWriteArrayList<>();
    private final Map<String, Integer> ports = new HashMap<>();

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Boot {}

    Applications(Path directory) {
        this.directory = directory;
    }

    Path directory() {
        return directory;
    }

    /** Starts the only member of a cluster. After it was closed, the next call continues with its data. */
    ConfigurableApplicationContext member(List<Class<?>> beans, String... properties) {
        return member(1, 1, beans, properties);
    }

    /** Starts member {@code n<number>} of a cluster. */
    ConfigurableApplicationContext member(int number, int size, List<Class<?>> beans, String... properties) {
        List<String> all = new ArrayList<>(List.of(
                "raftify.node-id=n" + number,
                "raftify.data-dir=" + directory.resolve("n" + number),
                "raftify.proposal.timeout=60s",
                "raftify.read.timeout=60s",
                "spring.grpc.server.port=" + port("service " + number)));
        for (int peer = 1; peer <= size; peer++) {
            all.add("raftify.cluster.peers.n" + peer + "=127.0.0.1:" + port("raft " + peer));
        }
        all.addAll(List.of(properties));
        ConfigurableApplicationContext member = start(beans, all);
        RaftNode node = member.getBean(RaftNode.class);
        Observations.waitFor(() -> node.status().caughtUp() || node.status().parked() != null);
        return member;
    }

    List<ConfigurableApplicationContext> cluster(int size, List<Class<?>> beans, String... properties) {
        List<CompletableFuture<ConfigurableApplicationContext>> members = IntStream.rangeClosed(1, size)
                .mapToObj(number -> Observations.inBackground(() -> member(number, size, beans, properties)))
                .toList();
        return members.stream().map(CompletableFuture::join).toList();
    }

    ConfigurableApplicationContext client(String members, List<Class<?>> beans, String... properties) {
        List<String> all = new ArrayList<>(List.of("raftify.client.members=" + members, "raftify.client.timeout=60s"));
        all.addAll(List.of(properties));
        return start(beans, all);
    }

    /** The address of a member's gRPC server, which needs {@code raftify.service.enabled}. */
    String service(int number) {
        return "127.0.0.1:" + port("service " + number);
    }

    private synchronized int port(String use) {
        return ports.computeIfAbsent(use, unused -> FreePorts.one());
    }

    private ConfigurableApplicationContext start(List<Class<?>> beans, List<String> properties) {
        Map<String, String> arguments = new TreeMap<>();
        properties.forEach(property -> arguments.put(property.substring(0, property.indexOf('=')), "--" + property));
        SpringApplication application = new SpringApplication(Boot.class);
        application.addPrimarySources(beans);
        application.setRegisterShutdownHook(false);
        ConfigurableApplicationContext context =
                requireNonNull(application.run(arguments.values().toArray(String[]::new)));
        started.add(context);
        return context;
    }

    @Override
    public void close() {
        for (int i = started.size() - 1; i >= 0; i--) {
            started.get(i).close();
        }
    }
}
