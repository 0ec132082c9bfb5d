package io.raftify.compatibility;

import static org.awaitility.Awaitility.await;

import io.raftify.member.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import tools.jackson.databind.JsonNode;

/** Three processes of the application in {@code src/test/application}. */
final class ShopCluster implements AutoCloseable {

    private final List<Integer> webPorts = FreePorts.find(3);
    private final List<Integer> raftPorts = FreePorts.find(3);
    private final List<Process> processes = new ArrayList<>();
    private final List<Path> logs = new ArrayList<>();

    void start(String name, List<String> launcher, Path directory) throws IOException {
        for (int member = 0; member < 3; member++) {
            List<String> command = new ArrayList<>(launcher);
            command.addAll(List.of(
                    "--server.port=" + webPorts.get(member),
                    "--raftify.node-id=n" + member,
                    "--raftify.data-dir=n" + member,
                    "--raftify.proposal.timeout=50s",
                    "--raftify.cluster.no-majority-timeout=50s"));
            for (int peer = 0; peer < 3; peer++) {
                command.add("--raftify.cluster.peers.n" + peer + "=127.0.0.1:" + raftPorts.get(peer));
            }
            logs.add(Workspace.newLog(name + "-n" + member));
            processes.add(Jvm.start(Workspace.process(directory, command), logs.get(member)));
        }
        for (int member = 0; member < 3; member++) {
            get(member, "/actuator/health/readiness");
        }
    }

    Http http(int member) {
        return new Http(webPorts.get(member));
    }

    String output(int member) throws IOException {
        return Files.readString(logs.get(member));
    }

    /** Retries while the member is starting or the cluster is unavailable. */
    JsonNode get(int member, String path) {
        return await(path + "; see " + logs.get(member))
                .atMost(Duration.ofMinutes(5))
                .failFast(
                        "The member exited; see " + logs.get(member),
                        () -> !processes.get(member).isAlive())
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> http(member).json("GET", path), Objects::nonNull);
    }

    void kill(int member) {
        processes
                .get(member)
                .destroyForcibly()
                .onExit()
                .orTimeout(1, TimeUnit.MINUTES)
                .join();
    }

    @Override
    public void close() {
        for (int member = 0; member < processes.size(); member++) {
            kill(member);
        }
    }
}
