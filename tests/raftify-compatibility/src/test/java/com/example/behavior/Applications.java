package com.example.behavior;

import static java.util.Objects.requireNonNull;

import io.raftify.node.RaftNode;
import io.raftify.testing.LocalMembers;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;

/** Starts the members and clients of one program on loopback, and closes them afterwards. A property is written as {@code name=value}. */
final class Applications implements AutoCloseable {

    private final Path directory;
    private final LocalMembers<ConfigurableApplicationContext> members = new LocalMembers<>();
    private final AtomicInteger starts = new AtomicInteger();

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
        String id = "n" + number;
        List<String> options = List.of(
                "--raftify.proposal.timeout=60s",
                "--raftify.read.timeout=60s",
                "--spring.grpc.server.port=" + members.port("service " + number));
        String[] defaults = members.arguments(id, directory.resolve(id), LocalMembers.ids(size), options);
        ConfigurableApplicationContext member = start(beans, List.of(defaults), properties);
        RaftNode node = member.getBean(RaftNode.class);
        Observations.waitFor(() -> node.status().caughtUp() || node.status().parked() != null);
        return member;
    }

    List<ConfigurableApplicationContext> cluster(int size, List<Class<?>> beans, String... properties) {
        List<CompletableFuture<ConfigurableApplicationContext>> starting = IntStream.rangeClosed(1, size)
                .mapToObj(number -> Observations.inBackground(() -> member(number, size, beans, properties)))
                .toList();
        return starting.stream().map(CompletableFuture::join).toList();
    }

    ConfigurableApplicationContext client(String addresses, List<Class<?>> beans, String... properties) {
        return start(
                beans, List.of("--raftify.client.members=" + addresses, "--raftify.client.timeout=60s"), properties);
    }

    /** The address of a member's gRPC server, which needs {@code raftify.service.enabled}. */
    String service(int number) {
        return members.address("service " + number);
    }

    /** A property replaces the default argument of the same name. */
    private ConfigurableApplicationContext start(List<Class<?>> beans, List<String> defaults, String... properties) {
        Map<String, String> arguments = new TreeMap<>();
        Stream.concat(defaults.stream(), Stream.of(properties).map(property -> "--" + property))
                .forEach(argument -> arguments.put(argument.substring(0, argument.indexOf('=')), argument));
        SpringApplication application = new SpringApplication(Boot.class);
        application.addPrimarySources(beans);
        application.setRegisterShutdownHook(false);
        return members.start(
                "application " + starts.incrementAndGet(),
                () -> requireNonNull(application.run(arguments.values().toArray(String[]::new))));
    }

    @Override
    public void close() {
        members.stopNewestFirst();
    }
}
