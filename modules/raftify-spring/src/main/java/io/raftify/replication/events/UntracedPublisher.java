package io.raftify.replication.events;

import io.raftify.client.tracing.AgentTraces;
import org.springframework.context.ApplicationEventPublisher;

/** Publishes events that no caller has caused, such as a change of the leader. Their listeners run outside every trace. */
public record UntracedPublisher(ApplicationEventPublisher target) implements ApplicationEventPublisher {

    @Override
    public void publishEvent(Object event) {
        AgentTraces.runWithoutTrace(() -> target.publishEvent(event));
    }
}
