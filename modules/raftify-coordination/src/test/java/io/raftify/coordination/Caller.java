package io.raftify.coordination;

import io.raftify.test.RaftCluster;
import io.raftify.test.RaftClusterClient;
import io.raftify.test.RaftClusterNode;
import org.springframework.context.ApplicationContext;

/** A member or a client, for the suites that run on both. */
record Caller(String id, ApplicationContext context, Runnable partition, Runnable shutdown) {

    static Caller of(RaftCluster cluster, RaftClusterNode node) {
        return new Caller(node.id(), node.context(), () -> cluster.cut(node), () -> cluster.stop(node));
    }

    static Caller of(RaftClusterClient client) {
        return new Caller(client.id(), client.context(), client::cut, client::stop);
    }

    <T> T bean(Class<T> type) {
        return context.getBean(type);
    }

    void cut() {
        partition.run();
    }

    void stop() {
        shutdown.run();
    }
}
