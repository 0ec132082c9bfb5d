package io.raftify.benchmarks.harness;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;

/** Free ports below the ephemeral range, so that no outgoing connection takes one first. */
public final class Ports {

    private static int next = ThreadLocalRandom.current().nextInt(21_000, 31_000);

    private Ports() {}

    public static String nextAddress() throws IOException {
        return "127.0.0.1:" + next();
    }

    static synchronized int next() throws IOException {
        while (true) {
            try (ServerSocket socket = new ServerSocket(next++, 1, InetAddress.getLoopbackAddress())) {
                return socket.getLocalPort();
            } catch (BindException taken) {
                if (next > 32_000) {
                    throw taken;
                }
            }
        }
    }
}
