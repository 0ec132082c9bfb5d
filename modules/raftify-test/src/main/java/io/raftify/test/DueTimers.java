package io.raftify.test;

import io.raftify.node.RaftNode;
import io.raftify.replication.PendingTimers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ConfigurableApplicationContext;

/** Waits for the timers and effects of the contexts that share a {@link TestTime}. */
final class DueTimers {

    private final List<ConfigurableApplicationContext> contexts = new CopyOnWriteArrayList<>();

    void add(ConfigurableApplicationContext context) {
        contexts.removeIf(ConfigurableApplicationContext::isClosed);
        contexts.add(context);
    }

    void await(Duration timeout) {
        Patience.await("the timers and effects that are due", timeout, this::unfinished);
    }

    private @Nullable String unfinished() {
        for (ConfigurableApplicationContext context : contexts) {
            if (context.isRunning() && leadsQuorum(context.getBean(RaftNode.class))) {
                PendingTimers timers = context.getBean(PendingTimers.class);
                return timers.isIdle() ? null : timers.tasks().toString();
            }
        }
        return "no member leads a majority";
    }

    private static boolean leadsQuorum(RaftNode node) {
        return node.status().leading()
                && node.readIndex(Duration.ofSeconds(1))
                        .handle((index, failure) -> failure == null)
                        .join();
    }
}
