package io.raftify.autoconfigure;

import io.raftify.internal.DaemonThreads;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.SmartApplicationListener;

/**
 * Keeps the process running until a context closes. The thread starts only after the refresh, because a context whose refresh fails
 * publishes no {@link ContextClosedEvent}. After any later failure of the start, Spring Boot closes the context.
 */
@NullMarked
final class KeepAliveThread implements SmartApplicationListener {

    private final ApplicationContext context;
    private final CompletableFuture<Boolean> closed = new CompletableFuture<>();

    KeepAliveThread(ApplicationContext context) {
        this.context = context;
    }

    @Override
    public boolean supportsEventType(Class<? extends ApplicationEvent> type) {
        return type == ApplicationStartedEvent.class || type == ContextClosedEvent.class;
    }

    /** On another thread, the event of the start could arrive after {@code main} has ended. */
    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }

    /** A listener that throws hides the event from all later ones. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    /** The events of child contexts arrive here too. */
    @Override
    public void onApplicationEvent(ApplicationEvent event) {
        if (event instanceof ApplicationStartedEvent started && context.equals(started.getApplicationContext())) {
            Thread thread = DaemonThreads.named("keep-alive").newThread(closed::join);
            thread.setDaemon(false);
            thread.start();
        } else if (event instanceof ContextClosedEvent closing && context.equals(closing.getApplicationContext())) {
            closed.complete(true);
        }
    }
}
