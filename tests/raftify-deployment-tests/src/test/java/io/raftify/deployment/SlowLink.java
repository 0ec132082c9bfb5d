package io.raftify.deployment;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/** Forwards the connections to one port on loopback, each at a limited rate. */
final class SlowLink implements AutoCloseable {

    private static final InetAddress HOST = InetAddress.getLoopbackAddress();

    private final int target;
    private final LongSupplier bytesPerSecond;
    private final ServerSocket listener;
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final ExecutorService threads = Executors.newCachedThreadPool();

    SlowLink(int target, LongSupplier bytesPerSecond) {
        this.target = target;
        this.bytesPerSecond = bytesPerSecond;
        try {
            listener = new ServerSocket(0, 0, HOST);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        threads.execute(this::accept);
    }

    int port() {
        return listener.getLocalPort();
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                connect(listener.accept());
            } catch (IOException closed) {
                return;
            }
        }
    }

    private void connect(Socket client) {
        try {
            Socket member = new Socket(HOST, target);
            sockets.add(client);
            threads.execute(() -> copy(client, member));
            threads.execute(() -> copy(member, client));
        } catch (IOException memberIsDown) {
            close(client);
        }
    }

    private void copy(Socket from, Socket to) {
        byte[] buffer = new byte[16 << 10];
        try {
            to.setTcpNoDelay(true);
            for (int length = from.getInputStream().read(buffer);
                    length >= 0;
                    length = from.getInputStream().read(buffer)) {
                to.getOutputStream().write(buffer, 0, length);
                LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(length) / bytesPerSecond.getAsLong());
            }
        } catch (IOException ended) {
            // The other direction or a reset has closed the connection.
        } finally {
            close(from);
            close(to);
        }
    }

    /** Breaks the open connections. New ones work. */
    void reset() {
        sockets.forEach(this::close);
    }

    private void close(Socket socket) {
        sockets.remove(socket);
        try {
            socket.close();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @Override
    public void close() {
        try {
            listener.close();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        reset();
        threads.shutdown();
    }
}
