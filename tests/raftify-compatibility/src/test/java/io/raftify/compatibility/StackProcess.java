package io.raftify.compatibility;

import static org.awaitility.Awaitility.await;

import io.raftify.member.FreePorts;
import io.raftify.testing.ChildProcess;
import io.raftify.testing.Processes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import tools.jackson.databind.JsonNode;

/** A process of one of the {@link Stacks}, with a working directory of its own. Each start begins a new log. */
final class StackProcess implements AutoCloseable {

    static final Duration TIMEOUT = Duration.ofMinutes(4);

    private final Path directory;
    private final String name;
    private final int webPort = FreePorts.find(1).get(0);
    private final List<String> jvmOptions = new ArrayList<>(List.of("-Xmx384m", "-XX:+UseSerialGC"));
    private final List<String> arguments = new ArrayList<>();
    private ChildProcess process;
    private int starts;

    StackProcess(Path directory, String name) throws IOException {
        this.directory = Files.createDirectories(directory);
        this.name = name;
        this.process = new ChildProcess(Workspace.newLog(name), TIMEOUT);
        // An argument can override a system property.
        jvmOptions.add("-Dserver.address=127.0.0.1");
        arguments.add("--server.port=" + webPort);
    }

    int webPort() {
        return webPort;
    }

    /** Makes the processes the members of one cluster. */
    static void formCluster(List<StackProcess> members) {
        List<Integer> ports = FreePorts.find(members.size());
        for (int i = 0; i < members.size(); i++) {
            StackProcess member = members.get(i);
            // The first calls wait until all members have started.
            member.with("--raftify.node-id=n" + i, "--raftify.data-dir=data", "--raftify.proposal.timeout=2m");
            member.with("--raftify.cluster.no-majority-timeout=2m");
            for (int peer = 0; peer < members.size(); peer++) {
                member.with("--raftify.cluster.peers.n" + peer + "=127.0.0.1:" + ports.get(peer));
            }
        }
    }

    /** Adds arguments for every later start. */
    void with(String... further) {
        arguments.addAll(List.of(further));
    }

    void withJvmOptions(String... further) {
        jvmOptions.addAll(List.of(further));
    }

    /** Replaces {@code application.properties} in the working directory. */
    void configure(String... lines) throws IOException {
        Files.write(directory.resolve("application.properties"), List.of(lines));
    }

    void start(Path jar, String... further) throws IOException {
        List<String> command = new ArrayList<>(List.of(Processes.jdkTool("java")));
        command.addAll(jvmOptions);
        command.addAll(List.of("-jar", jar.toString()));
        command.addAll(arguments);
        command.addAll(List.of(further));
        starts++;
        process = new ChildProcess(Workspace.newLog(name + "-" + starts), TIMEOUT)
                .start(Workspace.process(directory, command));
    }

    /** The rest of the line in which the application prints its result. */
    String awaitResult() {
        String prefix = "Result: ";
        return process.awaitLine(prefix).substring(prefix.length());
    }

    /** Returns the exit code. */
    int awaitExit() {
        process.awaitExit();
        return process.exitCode();
    }

    /** Retries while the application starts or its cluster is unavailable. */
    JsonNode get(String path) {
        return await(path + "; see " + process.log())
                .atMost(TIMEOUT)
                .failFast("The application exited; see " + process.log(), () -> !process.isAlive())
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> http().json("GET", path), Objects::nonNull);
    }

    Http http() {
        return new Http(webPort);
    }

    String output() throws IOException {
        return Files.readString(process.log(), StandardCharsets.ISO_8859_1);
    }

    void stopGracefully() {
        process.terminate();
        process.awaitExit();
    }

    /** Kills the process. It can be started again. */
    @Override
    public void close() {
        process.close();
    }
}
