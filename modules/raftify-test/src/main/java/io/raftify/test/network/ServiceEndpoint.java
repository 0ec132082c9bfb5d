package io.raftify.test.network;

import io.grpc.BindableService;
import io.grpc.InsecureServerCredentials;
import io.grpc.Server;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.context.SmartLifecycle;

/** Serves the raftify services of one member on loopback, from its first client until its context stops. */
public final class ServiceEndpoint implements SmartLifecycle {

    private static final int GRACE_SECONDS = 5;

    private final ListableBeanFactory beans;
    private @Nullable Server server;
    private boolean running;

    public ServiceEndpoint(ListableBeanFactory beans) {
        this.beans = beans;
    }

    /** Returns 0 unless the member runs. */
    public synchronized int port() {
        if (!running) {
            return 0;
        }
        if (server == null) {
            server = listen();
        }
        return server.getPort();
    }

    private Server listen() {
        NettyServerBuilder builder =
                NettyServerBuilder.forAddress(new InetSocketAddress(Relay.HOST, 0), InsecureServerCredentials.create());
        List<ServerInterceptor> interceptors =
                beans.getBeanProvider(ServerInterceptor.class).orderedStream().toList();
        for (BindableService bean : beans.getBeanProvider(BindableService.class)) {
            ServerServiceDefinition service = bean.bindService();
            if (service.getServiceDescriptor().getName().startsWith("raftify.")) {
                builder.addService(ServerInterceptors.interceptForward(service, interceptors));
            }
        }
        try {
            return builder.build().start();
        } catch (IOException failure) {
            throw new UncheckedIOException("Cannot listen on loopback for clients", failure);
        }
    }

    @Override
    public synchronized void start() {
        running = true;
    }

    @Override
    public synchronized boolean isRunning() {
        return running;
    }

    /** Lets calls in flight end first. */
    @Override
    public void stop() {
        Server stopping = stopListening();
        if (stopping != null) {
            try {
                stopping.awaitTermination(GRACE_SECONDS, TimeUnit.SECONDS);
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
            }
            stopping.shutdownNow();
        }
    }

    /** Breaks the connections at once. */
    public void crash() {
        Server stopping = stopListening();
        if (stopping != null) {
            stopping.shutdownNow();
        }
    }

    private synchronized @Nullable Server stopListening() {
        running = false;
        return server == null ? null : server.shutdown();
    }
}
