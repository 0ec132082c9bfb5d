package io.raftify.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.InsecureChannelCredentials;
import io.grpc.Status.Code;
import io.raftify.client.wire.Answer;
import io.raftify.client.wire.Invocation;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A connection that drops everything, as after a NAT gateway has forgotten it. */
class BlackHoleTests {

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicInteger connections = new AtomicInteger();
    private volatile int droppedUpTo;

    @AfterEach
    void stop() {
        threads.shutdownNow();
    }

    @Test
    void connectionIsReplacedAfterACallTimedOut() throws IOException {
        try (ScriptedMember member = new ScriptedMember();
                ServerSocket relay = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                ClusterConnection connection = new ClusterConnection(
                        List.of("localhost:" + relay.getLocalPort()),
                        InsecureChannelCredentials.create(),
                        channel -> {})) {
            run(() -> accept(relay, member.server.getPort()));
            assertThat(call(connection, Duration.ofMinutes(1)).hasJson()).isTrue();
            droppedUpTo = connections.get();

            assertThat(call(connection, Duration.ofMillis(300)).getFailure().getCode())
                    .isIn(Code.UNAVAILABLE.value(), Code.ABORTED.value());
            assertThat(call(connection, Duration.ofMinutes(1)).hasJson()).isTrue();
        }
    }

    private static Answer call(ClusterConnection connection, Duration timeout) {
        return connection
                .invoke(Invocation.newBuilder().setJson("1").build(), Map.of(), timeout)
                .join();
    }

    @SuppressWarnings("FutureReturnValueIgnored")
    private void run(Callable<Boolean> task) {
        threads.submit(task);
    }

    private boolean accept(ServerSocket relay, int port) throws IOException {
        while (!relay.isClosed()) {
            Socket client = relay.accept();
            Socket server = new Socket(relay.getInetAddress(), port);
            int number = connections.incrementAndGet();
            run(() -> copy(client, server, number));
            run(() -> copy(server, client, number));
        }
        return true;
    }

    private boolean copy(Socket from, Socket to, int number) throws IOException {
        try (from;
                to) {
            byte[] buffer = new byte[8192];
            for (int length; (length = from.getInputStream().read(buffer)) > 0; ) {
                if (number > droppedUpTo) {
                    to.getOutputStream().write(buffer, 0, length);
                }
            }
        }
        return true;
    }
}
