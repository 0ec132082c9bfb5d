package io.raftify.timer;

import io.raftify.actuate.OperatorCheck;
import io.raftify.actuate.TimerMetrics;
import io.raftify.autoconfigure.RaftifyAutoConfiguration;
import io.raftify.autoconfigure.RaftifyMetricsAutoConfiguration;
import io.raftify.node.RaftNode;
import io.raftify.replication.EventDelivery;
import io.raftify.replication.PendingTimers;
import java.util.Comparator;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.ContextRefreshedEvent;

/** Auto-configuration for monitoring timers, effects and events. */
@AutoConfiguration(after = {RaftifyAutoConfiguration.class, RaftifyMetricsAutoConfiguration.class})
@ConditionalOnBean({RaftNode.class, PendingTimers.class})
public final class RaftifyTimersAutoConfiguration {

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass({Endpoint.class, ConditionalOnAvailableEndpoint.class})
    static class EndpointConfiguration {

        @Bean
        @ConditionalOnMissingBean
        @ConditionalOnAvailableEndpoint
        TimersEndpoint raftTimersEndpoint(PendingTimers timers, ApplicationContext context) {
            return new TimersEndpoint(
                    timers,
                    OperatorCheck.of(context),
                    ShownValues.of(context.getEnvironment()),
                    new TimerActions(timers, context));
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass({HealthIndicator.class, ConditionalOnEnabledHealthIndicator.class})
    static class HealthConfiguration {

        /** Absent without handlers, and otherwise always up: restarting members does not fix a failing effect. */
        @Bean
        @ConditionalOnEnabledHealthIndicator("raft")
        @ConditionalOnMissingBean(name = "raftTimersHealthIndicator")
        HealthIndicator raftTimersHealthIndicator(PendingTimers timers) {
            return () -> timers.tasks().stream()
                    .max(Comparator.comparingLong(PendingTimers.Task::overdueMillis))
                    .map(oldest -> {
                        Health.Builder health = Health.up().withDetail("pending", timers.size());
                        if (oldest.overdueMillis() > 0) {
                            health.withDetail("oldestTask", oldest.task())
                                    .withDetail("overdueMillis", oldest.overdueMillis());
                        }
                        addPerTask(health, "deadLetters", timers, PendingTimers.TaskDetails::deadLetters);
                        addPerTask(health, "stuck", timers, PendingTimers.TaskDetails::stuck);
                        return health.build();
                    })
                    .orElse(null);
        }

        private static void addPerTask(
                Health.Builder health,
                String name,
                PendingTimers timers,
                ToLongFunction<PendingTimers.TaskDetails> count) {
            Map<String, Long> counts = new TreeMap<>();
            for (PendingTimers.Task task : timers.tasks()) {
                long value = count.applyAsLong(timers.details(task.task()));
                if (value > 0) {
                    counts.put(task.task(), value);
                }
            }
            if (!counts.isEmpty()) {
                health.withDetail(name, counts);
            }
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "io.micrometer.core.instrument.MeterRegistry")
    @ConditionalOnBean(type = "io.micrometer.core.instrument.MeterRegistry")
    static class MetricsConfiguration {

        /** The tasks are known only after all singletons were created. */
        @Bean
        ApplicationListener<ContextRefreshedEvent> raftTimerMetrics(
                ApplicationContext context, PendingTimers timers, EventDelivery events) {
            TimerMetrics metrics = new TimerMetrics(context);
            return refreshed -> {
                if (!refreshed.getApplicationContext().equals(context)) {
                    return;
                }
                metrics.events(events::queued, events::dropped, events::failures, events::waiters);
                metrics.streams(events::streams, events::droppedInStreams);
                for (PendingTimers.Task task : timers.tasks()) {
                    String name = task.task();
                    String kind = task.kind().name().toLowerCase(Locale.ROOT);
                    metrics.task(
                            name,
                            kind,
                            () -> timers.task(name).pending(),
                            () -> timers.task(name).overdueMillis(),
                            () -> timers.task(name).completed(),
                            () -> timers.task(name).failures());
                    metrics.taskDetails(
                            name,
                            kind,
                            () -> timers.details(name).deadLetters(),
                            () -> timers.details(name).stuck(),
                            () -> timers.details(name).schedule() == null ? 0 : 1);
                }
            };
        }
    }
}
