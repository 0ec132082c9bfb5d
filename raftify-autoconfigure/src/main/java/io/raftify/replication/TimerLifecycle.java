package io.raftify.replication;

import io.raftify.node.RaftNode;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.SmartLifecycle;

/** Runs timers and effects from the last phase of startup to the first of shutdown, when the beans that effects need are running. */
final class TimerLifecycle implements SmartLifecycle, DisposableBean {

    private final BeanFactory context;
    private final ReplicatedBeans beans;
    private final TaskCounts counts = new TaskCounts();
    private @Nullable TimerRunner runner;
    private boolean running;

    TimerLifecycle(BeanFactory context, ReplicatedBeans beans) {
        this.context = context;
        this.beans = beans;
    }

    TaskCounts counts() {
        return counts;
    }

    @Override
    public synchronized void start() {
        running = true;
        RaftNode node = context.getBeanProvider(RaftNode.class).getIfUnique();
        if (node == null || beans.tasks().names().isEmpty()) {
            return;
        }
        if (runner == null) {
            CommandCaller caller = ((ReplicatedMethodInterceptor)
                            context.getBean(ReplicatedMethodAdvisor.class).getAdvice())
                    .caller();
            runner = new TimerRunner(node, beans, caller, context.getBean(HoldBack.class), counts);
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
