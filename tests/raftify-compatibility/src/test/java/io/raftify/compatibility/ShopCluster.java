package io.raftify.compatibility;

import static org.awaitility.Awaitility.await;

import io.raftify.member.FreePorts;
import io.raftify.testing.ChildProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import tools.jackson.databind.JsonNode;

/** Three processes of the application in {@code src/test/application}. */
final class ShopCluster implements AutoCloseable {

    private final List<Integer> webPorts = FreePorts.find(3);
    private final List<Integer> raftPorts = FreePorts.find(3);
    private final List<ChildProcess> processes = new ArrayList<>();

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
            Path log = Workspace.newLog(name + "-n" + member);
            processes.add(new ChildProcess(log, Duration.ofMinutes(1)).start(Workspace.process(directory, command)));
        }
        for (int member = 0; member < 3; member++) {
            get(member, "/actuator/health/readiness");
        }
    }

    Http http(int member) {
        return new Http(webPorts.get(member));
    }

    String output(int member) throws IOException {
        return Files.readString(processes.get(member).log());
    }

    /** Retries while the member is starting or the cluster is unavailable. */
    JsonNode get(int member, String path) {
        return await(path + "; see " + processes.get(member).log())
                .atMost(Duration.ofMinutes(5))
                .failFast(
                        "The member exited; see " + processes.get(member).log(),
                        () -> !processes.get(member).isAlive())
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> http(member).json("GET", path), Objects::nonNull);
    }

    void kill(int member) {
        processes.get(member).close();
    }

    @Override
    public void close() {
        processes.forEach(ChildProcess::close);
    }
}
