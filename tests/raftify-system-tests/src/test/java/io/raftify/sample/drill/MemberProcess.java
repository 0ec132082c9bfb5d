package io.raftify.sample.drill;

import io.raftify.testing.ChildProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** One member: {@code java -jar} with the packaged sample. */
final class MemberProcess {

    private final String id;
    private final int restPort;
    private final String address;
    private final Path program;
    private final Path data;
    private final List<String> command = new ArrayList<>();
    private final BoxOfficeClient client;
    private final ChildProcess process;
    private volatile boolean inService;

    /** @param peers its {@code raftify.cluster.peers}, itself included */
    MemberProcess(String id, int restPort, Map<String, String> peers, Options options) {
        Path work = options.work();
        this.id = id;
        this.restPort = restPort;
        this.address = peers.get(id);
        this.program = options.program();
        this.data = work.resolve(id);
        this.process = new ChildProcess(work.resolve(id + ".log"), Duration.ofSeconds(30));
        this.client = new BoxOfficeClient(restPort);
        List<String> parts = command;
        parts.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        parts.add("-Draftify.snapshot.entries=10000"); // A drill is too short for the default.
        parts.add("-Draftify.storage.type=" + options.storage());
        parts.addAll(options.jvmOptions());
        parts.addAll(List.of(
                "-jar",
                options.jar().toString(),
                "--raftify.node-id=" + id,
                "--server.port=" + restPort,
                "--raftify.data-dir=" + data,
                "--raftify.election.timeout=" + options.electionTimeout().toMillis() + "ms"));
        peers.forEach((peer, where) -> parts.add("--raftify.cluster.peers." + peer + "=" + where));
    }

    /** From the next start on, with one more setting. */
    synchronized void set(String property) {
        command.add("--" + property);
    }

    /** From the next start on, another build of the sample. */
    synchronized void run(Path jar) {
        command.set(command.indexOf("-jar") + 1, jar.toString());
    }

    String id() {
        return id;
    }

    /** Where the other members find it. */
    String address() {
        return address;
    }

    /** Whether calls are sent to it, as a load balancer does while it is ready. */
    boolean inService() {
        return inService;
    }

    void setInService(boolean inService) {
        this.inService = inService;
        if (inService) {
            client.setStopping(false);
        }
    }

    /** Asks this member by the program {@code raftify}, as an operator does. */
    void raftify(String... words) {
        List<String> line = new ArrayList<>(List.of(program.toString()));
        line.addAll(List.of(words));
        line.addAll(List.of("--at", client.base()));
        try {
            int exitCode = new ProcessBuilder(line).inheritIO().start().waitFor();
            if (exitCode != 0) {
                throw new IllegalStateException(line + " ended with " + exitCode);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    BoxOfficeClient client() {
        return client;
    }

    Path log() {
        return process.log();
    }

    String describe() {
        return id + " (pid " + process.pid() + ", http://127.0.0.1:" + restPort + ")";
    }

    synchronized void start() {
        try {
            Files.createDirectories(data.getParent());
            process.start(new ProcessBuilder(command));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    synchronized boolean alive() {
        return process.isAlive();
    }

    /** {@code kill -9}, without waiting for the end. */
    synchronized void kill() {
        process.kill();
    }

    synchronized void awaitEnd() {
        process.awaitExit();
    }

    /** Asks it to stop, as Ctrl-C does, and insists after a while. */
    synchronized void stop() {
        client.setStopping(true);
        process.terminate();
        try {
            if (!process.exitsWithin(Duration.ofSeconds(20))) {
                process.kill();
            }
        } catch (InterruptedException e) {
            process.kill();
            Thread.currentThread().interrupt();
        }
    }
}
