package io.raftify.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.grpc.InsecureChannelCredentials;
import io.raftify.actuate.RaftHealthIndicator;
import io.raftify.cli.DataDirectories.Run;
import io.raftify.client.RaftClient;
import io.raftify.client.wire.ChangeRequest;
import io.raftify.member.FreePorts;
import io.raftify.node.ClusterChange;
import io.raftify.node.PeerAddress;
import io.raftify.node.RaftNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the operator is told. */
@NullMarked
@Tag("extended")
class OperatorCommandsTests {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @TempDir
    Path directory;

    @Test
    void requestsThatChangeNothingSayWhy() {
        try (WebMember member = WebMember.start(directory, List.of());
                RaftClient client =
                        new RaftClient(List.of(member.service()), InsecureChannelCredentials.create(), TIMEOUT)) {
            member.addName();
            assertThat(member.succeeds("remove", "n9").out()).contains("Nothing changed: n9 is not a member");
            assertThat(member.succeeds("add", "n1", "127.0.0.1:" + FreePorts.one())
                            .out())
                    .contains("does not change its address");
            assertThat(member.run("demote", "n9").err()).contains("n9 is not a member");
            assertThat(member.succeeds("upgrade").out()).contains("Nothing changed");

            assertThat(DataDirectories.run("restore", RestoreTests.RELEASED, directory.resolve("inside"))
                            .err())
                    .contains("inside a member's data directory");
            assertThat(DataDirectories.run("restore", directory, RestoreTests.RELEASED)
                            .err())
                    .contains("backup first");

            Run recover = member.run("recover", "--keep=n1");
            assertThat(recover.exitCode()).isEqualTo(Failure.REFUSED);
            assertThat(recover.out()).isEmpty();

            ChangeRequest remove = ChangeRequest.newBuilder()
                    .setAction("remove")
                    .setNodeId("n9")
                    .build();
            assertThat(client.ask(stub -> stub.change(remove)).getUnchanged()).contains("n9 is not a member");
            ChangeRequest snapshot =
                    ChangeRequest.newBuilder().setAction("snapshot").build();
            assertThat(client.ask(stub -> stub.change(snapshot)).getUnchanged()).isEmpty();
        }
    }

    @Test
    @Tag("slow")
    void memberStopsWaitingAtTheTimeoutOfTheCommand() {
        try (WebMember member = WebMember.start(directory, List.of())) {
            member.addName();
            // Occupies the member for less than the endpoint's default timeout.
            CompletableFuture<?> earlier = member.context()
                    .getBean(RaftNode.class)
                    .change(
                            ClusterChange.add("n3", new PeerAddress("127.0.0.1", FreePorts.one())),
                            Duration.ofSeconds(18));
            Run add = member.run("add", "n2", "127.0.0.1:" + FreePorts.one(), "--timeout=1");
            assertThat(add.exitCode()).isEqualTo(Failure.NOT_YET);
            assertThat(earlier).isNotDone();
        }
    }

    @ParameterizedTest
    @CsvSource({"node_id, Upgrade raftify", "NodeId, Upgrade raftify", "node-id, Upgrade raftify", "name, Check --at"})
    void earlierReleaseThatRenamesFieldsIsToldFromAnotherServer(String field, String advice) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(("{\"" + field + "\":\"n1\"}").getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
        server.start();
        try {
            Run status = DataDirectories.run(
                    "status", "--at=http://localhost:" + server.getAddress().getPort());

            assertThat(status.exitCode()).isEqualTo(Failure.NO_ANSWER);
            assertThat(status.err()).contains(advice);
        } finally {
            server.stop(0);
        }
    }

    /** A removal can end only a request that is in progress. During a pause, the next request would undo it. */
    @Test
    @Tag("slow")
    void unfinishedChangeIsRequestedAgainWithoutAPause() throws IOException {
        List<Long> times = new CopyOnWriteArrayList<>();
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            boolean first = times.isEmpty();
            if (first) {
                Retry.pause();
            }
            times.add(System.nanoTime());
            exchange.sendResponseHeaders(first ? 503 : 200, 0);
            exchange.getResponseBody().write("{}".getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
        server.start();
        try {
            DataDirectories.succeeds(
                    "promote",
                    "n2",
                    "--at=http://localhost:" + server.getAddress().getPort());
        } finally {
            server.stop(0);
        }

        assertThat(Duration.ofNanos(times.get(1) - times.get(0))).isLessThan(Duration.ofSeconds(1));
    }

    @Test
    @Tag("slow")
    void newClusterNeedsNoUpgradeAndABackupKeepsItsLevel() {
        Path data = directory.resolve("n1");
        Path backup = directory.resolve("backup.zip");
        try (WebMember member = WebMember.start(data, List.of())) {
            member.addName();
            member.addName();

            assertThat(member.succeeds("upgrade").out()).contains("Nothing changed", "above 5");
            member.succeeds("backup", backup);
        }
        DataDirectories.succeeds("restore", backup, directory.resolve("new"));
        try (WebMember member = WebMember.start(directory.resolve("new"), List.of())) {
            RaftHealthIndicator health = member.context().getBean(RaftHealthIndicator.class);
            assertThat(health.health().getDetails().get("restored")).asString().contains("raftify recover");
            assertThat(member.succeeds("status").out())
                    .contains("level 5", "raftify recover")
                    .doesNotContain("pending");
            assertThat(member.succeeds("recover", "--keep=n1").out()).contains("raftify resume");
            assertThat(health.health().getDetails()).doesNotContainKey("restored");
            assertThat(member.succeeds("status").out()).contains("The cluster is paused");
            assertThat(member.succeeds("call", "names.add", "[\"ann\"]", "--service=http://" + member.service())
                            .out())
                    .isEqualToIgnoringNewLines("3");
            assertThat(member.succeeds("resume").out()).contains("is resumed");
            assertThat(member.succeeds("resume").out()).contains("not paused");
            assertThat(health.health().getDetails()).doesNotContainKey("paused");
            assertThat(member.addName()).isEqualTo(4);
        }
    }

    @Test
    void wrongPathIsNamedAsItWasGiven() {
        Path missing = directory.resolve("missing");
        assertThat(DataDirectories.run("verify", missing).err()).contains(missing + " does not exist");
        for (String view : List.of("log", "metadata", "snapshot")) {
            assertThat(DataDirectories.run("describe", view, missing).err()).contains(missing + " does not exist");
        }
        assertThat(DataDirectories.run("verify", directory).err())
                .contains(directory + " is not a complete data directory");
    }
}
