package io.raftify.replication.timers;

import io.raftify.node.RaftNode;
import io.raftify.replication.model.StateGate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.SmartLifecycle;

/** Runs timers and effects from the last phase of startup to the first of shutdown, when the beans that effects need are running. */
public final class TimerLifecycle implements SmartLifecycle, DisposableBean {

    private final ObjectProvider<RaftNode> member;
    private final TaskHandlers tasks;
    private final StateGate gate;
    private final Supplier<? extends TaskProposer> proposer;
    private final TaskCounts counts = new TaskCounts();
    private @Nullable TimerRunner runner;
    private boolean running;

    public TimerLifecycle(
            ObjectProvider<RaftNode> member,
            TaskHandlers tasks,
            StateGate gate,
            Supplier<? extends TaskProposer> proposer) {
        this.member = member;
        this.tasks = tasks;
        this.gate = gate;
        this.proposer = proposer;
    }

    public TaskCounts counts() {
        return counts;
    }

    @Override
    public synchronized void start() {
        running = true;
        RaftNode node = member.getIfUnique();
        if (node == null || tasks.names().isEmpty()) {
            return;
        }
        if (runner == null) {
            runner = new TimerRunner(node, tasks, gate, proposer.get(), counts);
        }
        runner.start();
    }

    @Override
    public synchronized void stop() {
        running = false;
        if (runner != null) {
            runner.pause();
        }
    }

    @Override
    public synchronized boolean isRunning() {
        return running;
    }

    @Override
    public synchronized void destroy() {
        if (runner != null) {
            runner.close();
        }
    }
}
