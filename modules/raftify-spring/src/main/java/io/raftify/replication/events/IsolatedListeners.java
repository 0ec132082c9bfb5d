package io.raftify.replication.events;

import io.raftify.client.tracing.AgentTraces;
import io.raftify.replication.support.FailureLog;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.event.AbstractApplicationEventMulticaster;
import org.springframework.context.event.SimpleApplicationEventMulticaster;
import org.springframework.context.support.AbstractApplicationContext;
import org.springframework.core.ResolvableType;
import org.springframework.util.ReflectionUtils;

/**
 * Calls the listeners of a context on the current thread, each regardless of the others' exceptions. The context's own multicaster
 * skips the remaining listeners after an exception, and reorders events if it has an executor.
 */
public final class IsolatedListeners extends SimpleApplicationEventMulticaster {

    private static final Logger log = LoggerFactory.getLogger(IsolatedListeners.class);

    /** Protected, and the only complete list of a context's listeners. */
    private static final Method LISTENERS = Objects.requireNonNull(ReflectionUtils.findMethod(
            AbstractApplicationEventMulticaster.class,
            "getApplicationListeners",
            ApplicationEvent.class,
            ResolvableType.class));

    static {
        ReflectionUtils.makeAccessible(LISTENERS);
    }

    private final ApplicationContext context;
    private final Object multicaster;
    private final AtomicLong failures;
    private final TransactionalListeners transactional = new TransactionalListeners();

    public IsolatedListeners(ApplicationContext context, AtomicLong failures) {
        this.context = context;
        this.failures = failures;
        this.multicaster = context.getBean(AbstractApplicationContext.APPLICATION_EVENT_MULTICASTER_BEAN_NAME);
    }

    /** Never throws. */
    public void deliver(Object event) {
        isolate(() -> {
            if (multicaster instanceof AbstractApplicationEventMulticaster) {
                multicastEvent(
                        event instanceof ApplicationEvent typed
                                ? typed
                                : new PayloadApplicationEvent<>(context, event));
                Optional.ofNullable(context.getParent()).ifPresent(parent -> parent.publishEvent(event));
            } else {
                context.publishEvent(event);
            }
        });
    }

    @Override
    protected Collection<ApplicationListener<?>> getApplicationListeners(ApplicationEvent event, ResolvableType type) {
        return listeners(multicaster, event, type);
    }

    @SuppressWarnings("unchecked")
    static Collection<ApplicationListener<?>> listeners(
            Object multicaster, ApplicationEvent event, ResolvableType type) {
        return (Collection<ApplicationListener<?>>)
                Objects.requireNonNull(ReflectionUtils.invokeMethod(LISTENERS, multicaster, event, type));
    }

    @Override
    protected void invokeListener(ApplicationListener<?> listener, ApplicationEvent event) {
        isolate(() -> {
            transactional.warnIfSkipped(listener, event);
            super.invokeListener(listener, event);
        });
    }

    private void isolate(Runnable delivery) {
        try {
            AgentTraces.runWithoutTrace(delivery);
        } catch (Throwable failure) {
            failures.incrementAndGet();
            FailureLog.warn(
                    log,
                    "A listener failed on an event of a command. The command is not affected, and the event is not delivered again.",
                    failure);
        } finally {
            // An interrupt that one listener leaves behind would fail the queries of the next.
            Thread.interrupted();
        }
    }
}
