package io.raftify.coordination;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftify.testing.ChildProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** HAProxy on loopback, without health checks, so that it keeps choosing members that do not serve. */
@NullMarked
final class HaProxy implements AutoCloseable {

    private static final Path PROGRAM = Path.of("/usr/sbin/haproxy");

    private final Path configuration;
    private final int port;
    private final List<ChildProcess> processes = new ArrayList<>();

    /** In the mode {@code tcp} it balances connections, and in {@code http} streams. */
    HaProxy(Path directory, String mode, List<String> members) throws IOException {
        assumeTrue(Files.isExecutable(PROGRAM), "haproxy is not installed");
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        String protocol = mode.equals("http") ? " proto h2" : "";
        StringBuilder text = new StringBuilder("""
                global
                  maxconn 500
                listen members
                  mode %s
                  bind %s%s
                  balance roundrobin
                  timeout connect 5s
                  timeout client 1h
                  timeout server 1h
                """.formatted(mode, address(), protocol));
        for (int i = 0; i < members.size(); i++) {
            text.append("  server n%d %s%s\n".formatted(i, members.get(i), protocol));
        }
        configuration = Files.writeString(directory.resolve("haproxy.cfg"), text);
        start();
    }

    String address() {
        return "127.0.0.1:" + port;
    }

    private void start() {
        ProcessBuilder command = new ProcessBuilder(PROGRAM.toString(), "-db", "-f", configuration.toString());
        processes.add(
                new ChildProcess(configuration.resolveSibling("haproxy.log"), TestApplication.MINUTE).start(command));
        await().atMost(TestApplication.MINUTE).until(this::accepts);
    }

    private boolean accepts() {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException refused) {
            return false;
        }
    }

    void resetConnections() {
        close();
        start();
    }

    /** Leaves the connections open and silent, as a gateway does that has forgotten them. New ones work. */
    void forgetConnections() {
        ChildProcess current = processes.get(processes.size() - 1);
        current.signal("TTOU");
        await().atMost(TestApplication.MINUTE).until(() -> !accepts());
        current.pause();
        start();
    }

    @Override
    public void close() {
        processes.forEach(ChildProcess::close);
        processes.clear();
    }
}
