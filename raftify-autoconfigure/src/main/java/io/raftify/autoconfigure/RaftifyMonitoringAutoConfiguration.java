package io.raftify.autoconfigure;

import io.micrometer.observation.ObservationRegistry;
import io.raftify.actuate.CallObservation;
import io.raftify.actuate.CallTracingConfiguration;
import io.raftify.console.ActivityHistory;
import io.raftify.console.RaftConsoleEndpoint;
import io.raftify.replication.ReplicatedBeans;
import io.raftify.replication.ReplicatedStateMachine;
import io.raftify.replication.observe.BeanStatistics;
import io.raftify.replication.observe.CallObserver;
import io.raftify.replication.observe.CommandWatch;
import io.raftify.replication.observe.SlowCallLog;
import io.raftify.replication.scan.ResolvedNode;
import io.raftify.seam.InternalNode;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.web.PathMappedEndpoints;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;

/** Auto-configuration for observations, the slow-call log and the console. */
@AutoConfiguration(
        after = RaftifyAutoConfiguration.class,
        afterName = {
            "org.springframework.boot.micrometer.observation.autoconfigure.ObservationAutoConfiguration",
            CallTracingConfiguration.BOOT_TRACING
        })
@ConditionalOnBean(ReplicatedBeans.class)
@Conditional(OnMemberOrClientCondition.class)
@EnableConfigurationProperties(MonitoringProperties.class)
@Import(CallTracingConfiguration.class)
public final class RaftifyMonitoringAutoConfiguration {

    @Bean
    @ConditionalOnClient(false)
    CallObserver raftSlowCallLog(ResolvedNode resolved, CommandWatch watch, MonitoringProperties properties) {
        InternalNode node = resolved.get();
        SlowCallLog log = new SlowCallLog(
                watch, properties.slowCallThreshold(), node.status().leaderId());
        node.addListener(log);
        node.addTimingListener(log);
        return log;
    }

    @Bean
    @ConditionalOnSingleCandidate(ObservationRegistry.class)
    CallObserver raftCallObservations(ObservationRegistry registry) {
        return call -> {
            if (call.name().startsWith("raftify") && registry.getCurrentObservation() == null) {
                return ended -> {}; // The library's background calls would each start a trace.
            }
            CallObservation observation = new CallObservation(registry, call.isCommand(), call.name());
            call.unsampled(observation.isUnsampled());
            return ended -> observation.stop(OutcomeTag.of(ended.outcome()), ended.failure());
        };
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass({Endpoint.class, ConditionalOnAvailableEndpoint.class})
    @ConditionalOnClient(false)
    static class ConsoleConfiguration {

        @Bean(initMethod = "start")
        @Lazy(false)
        @ConditionalOnAvailableEndpoint(RaftConsoleEndpoint.class)
        ActivityHistory raftActivityHistory(ResolvedNode node) {
            return new ActivityHistory(node.get());
        }

        @Bean
        @ConditionalOnAvailableEndpoint
        RaftConsoleEndpoint raftConsoleEndpoint(
                ResolvedNode node,
                BeanStatistics statistics,
                ObjectProvider<ReplicatedStateMachine> stateMachine,
                ActivityHistory history,
                ObjectProvider<HeapWatch> heap,
                ObjectProvider<PathMappedEndpoints> endpoints,
                Environment environment) {
            HeapWatch watch = heap.getIfAvailable();
            return new RaftConsoleEndpoint(
                    node.get(),
                    statistics,
                    stateMachine.getIfAvailable(),
                    history,
                    () -> watch == null ? null : watch.warning(),
                    endpoints,
                    environment.getProperty(RaftConsoleEndpoint.TROUBLESHOOTING_URL));
        }
    }
}
