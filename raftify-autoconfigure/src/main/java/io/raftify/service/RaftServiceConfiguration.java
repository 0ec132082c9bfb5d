package io.raftify.service;

import io.raftify.replication.JsonCalls;
import io.raftify.replication.ReplicatedBeans;
import io.raftify.replication.StreamedCallsFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import tools.jackson.databind.json.JsonMapper;

/**
 * The gRPC services of a member as {@link io.grpc.BindableService} beans, without a server. The test kit registers this class itself.
 * Internal to raftify.
 *
 * @since 0.1.0
 */
@Configuration(proxyBeanMethods = false)
@Import(WatchConfiguration.class)
public final class RaftServiceConfiguration {

    @Bean
    JsonCalls raftifyJsonCalls(ReplicatedBeans beans, BeanFactory beanFactory, ObjectProvider<JsonMapper> json) {
        return new JsonCalls(beans, beanFactory, json.getIfAvailable(JsonMapper::new));
    }

    @Bean
    UnaryRules raftifyUnaryRules(ApplicationContext context) {
        return new UnaryRules(context);
    }

    @Bean
    CallStreams raftifyCallStreams(JsonCalls calls, UnaryRules rules, ApplicationContext context) {
        return new CallStreams(
                StreamedCallsFactory.create(context, calls),
                rules,
                context,
                CallStreams.Limits.DEFAULT,
                System::nanoTime);
    }

    /** With the property, the auto-configuration declares the service, together with the cluster operations. */
    @Bean
    @ConditionalOnBooleanProperty(name = "raftify.service.enabled", havingValue = false, matchIfMissing = true)
    BeanService raftifyBeanService(JsonCalls calls, CallStreams streams) {
        return new BeanService(calls, streams);
    }
}
