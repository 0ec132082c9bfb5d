package io.raftify.autoconfigure;

import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.autoconfigure.web.ErrorProperties.IncludeAttribute;
import org.springframework.boot.autoconfigure.web.WebProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.http.ProblemDetail;

/** Auto-configuration for what HTTP clients are told of calls that had no outcome, with Spring MVC and with WebFlux. */
@AutoConfiguration(after = RaftifyAutoConfiguration.class)
@ConditionalOnWebApplication
@ConditionalOnClass(ProblemDetail.class)
@ConditionalOnBooleanProperty(name = "raftify.web.problem-details", matchIfMissing = true)
@EnableConfigurationProperties(WebProperties.class)
public final class RaftifyWebAutoConfiguration {

    @Bean
    CallProblems raftifyCallProblems(WebProperties properties) {
        return new CallProblems(properties.getError().getIncludeMessage() == IncludeAttribute.ALWAYS);
    }

    @Bean
    CatchAllHandlerCheck raftifyCatchAllHandlerCheck(ConfigurableListableBeanFactory beans) {
        return new CatchAllHandlerCheck(beans);
    }
}
