package io.raftify.test.network;

import io.raftify.internal.DaemonThreads;
import io.raftify.node.PeerAddress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The TCP path from one client to one member, on loopback. Its address stays the same when the member restarts. While the path is
 * blocked, bytes wait in the sockets and connections stay open, as behind a partition or in front of a frozen process.
 */
public final class Relay implements AutoCloseable {

    static final InetAddress HOST = InetAddress.getLoopbackAddress();

    private static final Logger log = LoggerFactory.getLogger(Relay.class);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private final String name;
    private final String targetHost;
    private final IntSupplier target;
    private final BooleanSupplier passable;
    private final ServerSocket listener;
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private volatile boolean severed;

    /** @param target the member's port, or 0 while it is down */
    public Relay(String name, IntSupplier target, BooleanSupplier passable) {
        this(name, HOST.getHostAddress(), target, passable);
    }

    /** For a member on another host, such as that of a container engine. */
    public Relay(String name, String targetHost, IntSupplier target, BooleanSupplier passable) {
        this.targetHost = targetHost;
        this.name = name;
        this.target = target;
        this.passable = passable;
        try {
            listener = new ServerSocket(0, 0, HOST);
        } catch (IOException failure) {
            throw new UncheckedIOException("Cannot listen on loopback for " + name, failure);
        }
        spawn(this::accept);
    }

    /** As {@code host:port}. */
    public String address() {
        return new PeerAddress(HOST.getHostAddress(), listener.getLocalPort()).toString();
    }

    private void accept() throws IOException {
        while (!listener.isClosed()) {
            Socket client = listener.accept();
            spawn(() -> connect(client));
        }
    }

    private void connect(Socket client) throws IOException {
        try (client;
                Socket member = new Socket()) {
            sockets.add(client);
            int port = awaitPassage() ? target.getAsInt() : 0;
            if (port != 0) {
                member.connect(new InetSocketAddress(targetHost, port));
                spawn(() -> {
                    try (client) {
                        copy(member, client);
                    }
                });
                copy(client, member);
            }
        } finally {
            sockets.remove(client);
        }
    }

    private void copy(Socket from, Socket to) throws IOException {
        to.setTcpNoDelay(true);
        byte[] buffer = new byte[16 * 1024];
        int length = from.getInputStream().read(buffer);
        while (awaitPassage() && length >= 0) {
            to.getOutputStream().write(buffer, 0, length);
            length = from.getInputStream().read(buffer);
        }
    }

    private boolean awaitPassage() {
        while (!severed && !passable.getAsBoolean()) {
            LockSupport.parkNanos(POLL_NANOS);
        }
        return !severed;
    }

    /** Breaks all connections, now and later, and discards waiting bytes. Keeps the port, so that no other server gets it. */
    public void sever() {
        severed = true;
        sockets.forEach(socket -> run(socket::close));
    }

    @Override
    public void close() {
        sever();
        run(listener::close);
    }

    private void spawn(Task task) {
        DaemonThreads.named("raftify-test-relay-" + name)
                .newThread(() -> run(task))
                .start();
    }

    private void run(Task task) {
        try {
            task.run();
        } catch (IOException closed) {
            log.debug("A connection of {} has ended: {}", name, closed.toString());
        }
    }

    private interface Task {
        void run() throws IOException;
    }
}
