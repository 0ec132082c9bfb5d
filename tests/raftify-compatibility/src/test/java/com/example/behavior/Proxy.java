package com.example.behavior;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A TCP proxy on loopback, as an operator puts between clients and members. */
final class Proxy implements AutoCloseable {

    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private volatile int target;

    Proxy(String address) throws IOException {
        switchTo(address);
        new Thread(this::accept).start();
    }

    String address() {
        return "127.0.0.1:" + server.getLocalPort();
    }

    /** Also ends the open connections. */
    void switchTo(String address) throws IOException {
        target = Integer.parseInt(address.substring(address.indexOf(':') + 1));
        disconnect();
    }

    private void accept() {
        while (!server.isClosed()) {
            try {
                Socket client = server.accept();
                sockets.add(client);
                Socket member = new Socket(server.getInetAddress(), target);
                sockets.add(member);
                new Thread(() -> copy(client, member)).start();
                new Thread(() -> copy(member, client)).start();
            } catch (IOException closed) {
                System.out.println("The proxy made no connection: " + closed);
            }
        }
    }

    private static void copy(Socket from, Socket to) {
        try (from;
                to) {
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException closed) {
            System.out.println("A connection of the proxy has ended: " + closed);
        }
    }

    private void disconnect() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
        disconnect();
    }
}
