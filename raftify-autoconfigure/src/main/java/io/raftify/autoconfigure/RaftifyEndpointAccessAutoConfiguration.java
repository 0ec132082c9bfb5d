package io.raftify.autoconfigure;

import io.raftify.actuate.OwnAccess;
import org.jspecify.annotations.NullMarked;
import org.springframework.boot.actuate.endpoint.OperationFilter;
import org.springframework.boot.actuate.endpoint.jmx.JmxOperation;
import org.springframework.boot.actuate.endpoint.web.WebOperation;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/**
 * Auto-configuration that applies {@link OwnAccess} to the endpoints of all modules. They must not import it, because Spring would then
 * evaluate their conditions too early.
 *
 * @since 0.1.0
 */
@NullMarked
@AutoConfiguration
@ConditionalOnClass(OperationFilter.class)
public final class RaftifyEndpointAccessAutoConfiguration {

    @Bean
    OperationFilter<WebOperation> raftWebOperationFilter(Environment environment) {
        return OperationFilter.byAccess(OwnAccess.limits(environment));
    }

    @Bean
    OperationFilter<JmxOperation> raftJmxOperationFilter(Environment environment) {
        return OperationFilter.byAccess(OwnAccess.limits(environment));
    }
}
