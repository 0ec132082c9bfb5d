package io.raftify.compatibility;

import static org.awaitility.Awaitility.await;

import io.raftify.member.FreePorts;
import io.raftify.testing.ChildProcess;
import io.raftify.testing.SharedClasses;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** One member or client as a process, which can restart on another version with the same ports and data directory. */
final class MemberProcess {

    private final String id;
    private final Path work;
    private final String heap;
    private final int raftPort = FreePorts.one();
    private final int servicePort = FreePorts.one();
    private final Http http = new Http(FreePorts.one(), () -> this.stopping);
    private final ChildProcess process;

    /** True from a graceful stop until the member is ready again, because a caller may read its answer late. */
    private volatile boolean stopping;

    MemberProcess(String id, Path work) {
        this(id, work, Jvm.HEAP);
    }

    /** @param heap the value of {@code -Xmx} */
    MemberProcess(String id, Path work, String heap) {
        this.id = id;
        this.heap = heap;
        this.work = work;
        this.process = new ChildProcess(work.resolve(id + ".log"), LocalCluster.TIMEOUT);
    }

    Http http() {
        return http;
    }

    Path log() {
        return process.log();
    }

    void start(List<Path> classPath, List<MemberProcess> peers, String... options) {
        List<String> arguments = new ArrayList<>(List.of(
                "--spring.grpc.server.port=" + servicePort,
                "--raftify.node-id=" + id,
                "--raftify.data-dir=" + work.resolve(id)));
        arguments.addAll(List.of(options));
        peers.forEach(peer -> arguments.add("--raftify.cluster.peers." + peer.id + "=127.0.0.1:" + peer.raftPort));
        launch(classPath, arguments);
    }

    void startClient(List<Path> classPath, List<MemberProcess> members, String... options) {
        List<String> arguments = new ArrayList<>(List.of(options));
        arguments.add(members.stream()
                .map(member -> "127.0.0.1:" + member.servicePort)
                .collect(Collectors.joining(",", "--raftify.client.members=", "")));
        launch(classPath, arguments);
    }

    private void launch(List<Path> classPath, List<String> arguments) {
        arguments.add("--spring.main.web-application-type=servlet");
        arguments.add("--server.port=" + http.port());
        SharedClasses.start(
                process,
                Jvm.command(withoutMockito(classPath), List.of("-Xmx" + heap), LedgerApplication.class, arguments));
    }

    /** Mockito's agent slows down every start. */
    private static List<Path> withoutMockito(List<Path> classPath) {
        return classPath.stream()
                .filter(entry -> !entry.getFileName().toString().startsWith("mockito"))
                .toList();
    }

    void lead() {
        await(id + " leads")
                .atMost(LocalCluster.TIMEOUT)
                .until(() -> http.send("POST", "/actuator/raft/transfer?nodeId=" + id)
                                .statusCode()
                        == 200);
    }

    void awaitReady() {
        call("GET", "/actuator/health/readiness");
        stopping = false;
    }

    /** Retries while the member is starting or the cluster is unavailable. */
    JsonNode call(String method, String path) {
        return await(method + " " + path + "; see " + log())
                .atMost(LocalCluster.TIMEOUT)
                .failFast(id + " exited; see " + log(), () -> !process.isAlive())
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> http.json(method, path), Objects::nonNull);
    }

    void stop(boolean gracefully) {
        if (gracefully) {
            stopping = true;
            process.terminate();
        } else {
            process.kill();
        }
        process.awaitExit();
    }
}
