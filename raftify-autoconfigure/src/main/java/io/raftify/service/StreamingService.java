package io.raftify.service;

import org.springframework.beans.BeanWrapperImpl;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.SmartApplicationListener;

/**
 * A service that must end its streams early, because Spring gRPC's server stops in the first phase and waits for them. Spring gRPC is
 * optional, so its events are matched by name.
 */
abstract class StreamingService implements SmartApplicationListener {

    private static final String STARTED = "GrpcServerStartedEvent";

    private final ApplicationContext context;

    StreamingService(ApplicationContext context) {
        this.context = context;
    }

    /** Called with true when the server or the application begins to stop, and with false when the server has started. */
    abstract void setStopping(boolean stopping);

    /** Called when a server has started. */
    void listening(int port) {}

    @Override
    public boolean supportsEventType(Class<? extends ApplicationEvent> type) {
        return type == ContextClosedEvent.class
                || type.getSimpleName().equals("GrpcServerShutdownEvent")
                || type.getSimpleName().equals(STARTED);
    }

    @Override
    public void onApplicationEvent(ApplicationEvent event) {
        if (event.getClass().getSimpleName().equals(STARTED)
                && new BeanWrapperImpl(event).getPropertyValue("port") instanceof Integer port) {
            listening(port);
        }
        if (!(event instanceof ContextClosedEvent closed) || context.equals(closed.getApplicationContext())) {
            setStopping(!event.getClass().getSimpleName().equals(STARTED));
        }
    }
}
