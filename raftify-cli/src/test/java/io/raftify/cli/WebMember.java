package io.raftify.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.cli.DataDirectories.Run;
import io.raftify.member.FreePorts;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.grpc.server.lifecycle.GrpcServerLifecycle;

/** An application with open actuator endpoints and the gRPC service, and the command line pointed at it. */
record WebMember(ConfigurableApplicationContext context) implements AutoCloseable {

    static WebMember start(Path dataDir, List<Class<?>> sources, String... arguments) {
        return new WebMember(application(dataDir, sources)
                .properties(
                        "management.endpoint.raft.access=unrestricted",
                        "management.endpoint.raftbackup.access=read-only")
                .run(arguments));
    }

    /** Leaves the access to the endpoints at its defaults. */
    static WebMember startClosed(Path dataDir, List<Class<?>> sources, String... arguments) {
        return new WebMember(application(dataDir, sources).run(arguments));
    }

    private static SpringApplicationBuilder application(Path dataDir, List<Class<?>> sources) {
        return new SpringApplicationBuilder(RaftifyTests.Application.class)
                .sources(sources.toArray(Class<?>[]::new))
                .registerShutdownHook(false)
                .properties(
                        "server.port=0",
                        "server.shutdown=immediate",
                        "spring.grpc.server.address=127.0.0.1",
                        "spring.grpc.server.port=0",
                        "raftify.service.enabled=true",
                        "raftify.node-id=n1",
                        "raftify.data-dir=" + dataDir,
                        "raftify.cluster.peers.n1=127.0.0.1:" + FreePorts.one(),
                        "raftify.proposal.timeout=60s",
                        "raftify.read.timeout=60s",
                        "management.endpoints.web.exposure.include=raft,raftbackup");
    }

    String url() {
        return "http://127.0.0.1:" + context.getEnvironment().getProperty("local.server.port");
    }

    String service() {
        return "127.0.0.1:" + context.getBean(GrpcServerLifecycle.class).getPort();
    }

    Run run(Object... arguments) {
        return DataDirectories.run(
                Stream.concat(Stream.of(arguments), Stream.of("--at", url())).toArray());
    }

    Run succeeds(Object... arguments) {
        Run run = run(arguments);
        assertThat(run.exitCode()).as(run.toString()).isZero();
        return run;
    }

    /** Returns the number of names. */
    int addName() {
        return context.getBean(RaftifyTests.Names.class).add("name");
    }

    @Override
    public void close() {
        context.close();
    }
}
