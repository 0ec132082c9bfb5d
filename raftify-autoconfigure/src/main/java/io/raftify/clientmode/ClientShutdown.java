package io.raftify.clientmode;

import io.raftify.replication.client.RemoteCluster;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.SmartLifecycle;

/**
 * Lets the calls in flight finish: after the web server has stopped, while their callbacks can still use every bean, and again for those
 * that were made later, before the connection is closed.
 */
final class ClientShutdown implements SmartLifecycle, DisposableBean {

    private final RemoteCluster cluster;

    private volatile boolean running;

    ClientShutdown(RemoteCluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public void start() {
        running = true;
    }

    @Override
    public void stop() {
        running = false;
        destroy();
    }

    @Override
    public void destroy() {
        cluster.connection().drain(cluster.timeout());
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    @Override
    public int getPhase() {
        return Integer.MIN_VALUE;
    }
}
