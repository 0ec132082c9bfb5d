package io.raftify.benchmarks.contender;

import io.raftify.coordination.RaftLocks;
import io.raftify.node.RaftNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;

/** Ours as an application has it: a Spring Boot context with the starter's auto-configuration and an annotated bean. */
final class BeanMember implements Member {

    /** How much of Spring Boot's observability is switched on. */
    enum Monitoring {
        NONE(".*\\.micrometer\\..*"),
        /** A Prometheus registry and observations. */
        METERS(".*\\.micrometer\\.tracing\\..*"),
        /** Also a tracer that samples nothing. */
        IDLE_TRACER("");

        private final String excluded;

        Monitoring(String excluded) {
            this.excluded = excluded;
        }

        String excludedAutoConfigurations() {
            return ImportCandidates.load(AutoConfiguration.class, null).getCandidates().stream()
                    .filter(name -> name.matches(excluded))
                    .collect(Collectors.joining(","));
        }
    }

    private static final Duration LEASE = Duration.ofSeconds(30);

    private final Monitoring monitoring;
    private final Seat seat;
    private final @Nullable ThreadFactory callers;
    private volatile @Nullable ConfigurableApplicationContext context;
    private volatile @Nullable RegisterBean bean;
    private volatile @Nullable RaftNode node;

    /** Without a thread factory, one thread calls a command that returns a future. */
    BeanMember(Seat seat, @Nullable ThreadFactory callers) {
        this(seat, callers, Monitoring.NONE);
    }

    BeanMember(Seat seat, @Nullable ThreadFactory callers, Monitoring monitoring) {
        this.monitoring = monitoring;
        this.seat = seat;
        this.callers = callers;
    }

    @Override
    public void start() {
        List<String> arguments = new ArrayList<>(List.of(
                "--spring.main.banner-mode=off",
                "--spring.autoconfigure.exclude=" + monitoring.excludedAutoConfigurations(),
                "--management.tracing.sampling.probability=0",
                "--raftify.node-id=" + seat.name(),
                "--raftify.data-dir=" + seat.directory(),
                "--raftify.cluster.name=benchmark"));
        for (int member = 0; member < Seat.MEMBERS; member++) {
            arguments.add(
                    "--raftify.cluster.peers." + Seat.name(member) + "=" + Seat.HOST + ":" + seat.port(member, 0));
        }
        ConfigurableApplicationContext started = new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .registerShutdownHook(false)
                .run(arguments.toArray(String[]::new));
        bean = started.getBean(RegisterBean.class);
        node = started.getBean(RaftNode.class);
        context = started;
    }

    @Override
    public boolean leading() {
        RaftNode started = node;
        return started != null && started.status().leading();
    }

    @Override
    public @Nullable ThreadFactory callers() {
        return callers;
    }

    @Override
    public CompletableFuture<?> write(byte[] value) {
        return callers == null
                ? started().setAsync(value)
                : CompletableFuture.completedFuture(started().set(value));
    }

    @Override
    public CompletableFuture<?> read() {
        return CompletableFuture.completedFuture(started().count());
    }

    @Override
    public CompletableFuture<?> localRead() {
        return CompletableFuture.completedFuture(started().localCount());
    }

    @Override
    public CompletableFuture<?> lockAndUnlock(String name) throws Exception {
        ConfigurableApplicationContext started = Objects.requireNonNull(context, "not started");
        if (!started.containsBean("raftLocks")) {
            return Member.super.lockAndUnlock(name);
        }
        started.getBean("raftLocks", RaftLocks.class)
                .acquire(name, LEASE, LEASE)
                .orElseThrow()
                .close();
        return CompletableFuture.completedFuture(name);
    }

    private RegisterBean started() {
        return Objects.requireNonNull(bean, "not started");
    }

    @Override
    public void close() {
        ConfigurableApplicationContext started = context;
        if (started != null) {
            started.close();
        }
    }

    @SpringBootConfiguration
    @EnableAutoConfiguration
    @Import(RegisterBean.class)
    static class Application {}
}
