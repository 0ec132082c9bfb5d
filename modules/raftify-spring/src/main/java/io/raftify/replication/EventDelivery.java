package io.raftify.replication;

import io.raftify.replication.client.RemoteCluster;
import io.raftify.replication.events.AfterApply;
import io.raftify.replication.events.IsolatedListeners;
import io.raftify.replication.events.RemoteEvents;
import io.raftify.replication.scan.ResolvedNode;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.ApplicationContext;
import org.springframework.context.SmartLifecycle;

/** Delivers the events of commands while the application context runs, and counts them. Available as a bean; thread-safe. */
public final class EventDelivery implements SmartLifecycle, DisposableBean {

    private final ApplicationContext context;
    private final AfterApply afterApply;
    private final AtomicLong failures = new AtomicLong();
    private volatile boolean running;

    EventDelivery(ApplicationContext context, AfterApply afterApply) {
        this.context = context;
        this.afterApply = afterApply;
    }

    /** The number of events that wait for the listeners. */
    public int queued() {
        return afterApply.events().size();
    }

    /** The number of events that were dropped because the queue was full. */
    public long dropped() {
        return afterApply.events().dropped();
    }

    /** The number of exceptions that listeners have thrown. */
    public long failures() {
        return failures.get();
    }

    /** The number of calls that wait in {@link StateWatch#until}. */
    public int waiters() {
        return afterApply.waiters().size();
    }

    /**
     * The number of clients whose stream of events this member serves.
     *
     * @since 0.1.0
     */
    public int streams() {
        return afterApply.feed().streams();
    }

    /**
     * The number of events and notices that this member skipped in those streams.
     *
     * @since 0.1.0
     */
    public long droppedInStreams() {
        return afterApply.feed().dropped();
    }

    /**
     * Why this client receives no events from the cluster; null if it does or needs none, and on a member.
     *
     * @since 0.1.0
     */
    public @Nullable String streamProblem() {
        return afterApply.remote().problem();
    }

    @Override
    public void start() {
        running = true;
        RemoteCluster remote = context.getBeanProvider(RemoteCluster.class).getIfAvailable();
        if (remote != null) {
            afterApply
                    .remote()
                    .start(
                            new RemoteEvents.Cluster(
                                    remote.connection(), remote::headers, remote::seen, remote.timeout()),
                            context,
                            new IsolatedListeners(context, failures)::deliver);
            return;
        }
        context.getBean(ResolvedNode.class).ifPresent(node -> {
            node.addNotice("inexactValues", afterApply.feed()::warning);
            afterApply.events().start(node, new IsolatedListeners(context, failures)::deliver);
        });
    }

    @Override
    public void stop() {
        running = false;
        afterApply.events().stop();
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    /** Directly after the member. */
    @Override
    public int getPhase() {
        return Integer.MIN_VALUE + 1;
    }

    @Override
    public void destroy() {
        afterApply.remote().close();
        afterApply.events().close();
        afterApply.waiters().close();
    }
}
