package io.raftify.actuate;

import io.micrometer.tracing.handler.DefaultTracingObservationHandler;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Registers the tracing handler for commands and queries. Internal to raftify. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(name = "io.micrometer.tracing.handler.DefaultTracingObservationHandler")
@ConditionalOnBean(type = CallTracingConfiguration.BOOT_TRACING)
public final class CallTracingConfiguration {

    /** Without this auto-configuration, both tracing handlers would handle each call. */
    public static final String BOOT_TRACING =
            "org.springframework.boot.micrometer.tracing.autoconfigure.MicrometerTracingAutoConfiguration";

    @Bean
    @ConditionalOnSingleCandidate(DefaultTracingObservationHandler.class)
    CallTracingHandler raftCallTracingHandler(DefaultTracingObservationHandler delegate) {
        return new CallTracingHandler(delegate);
    }
}
