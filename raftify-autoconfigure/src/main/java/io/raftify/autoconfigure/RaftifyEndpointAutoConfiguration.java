package io.raftify.autoconfigure;

import io.raftify.actuate.BackupTrigger;
import io.raftify.actuate.OperatorCheck;
import io.raftify.actuate.RaftBackupEndpoint;
import io.raftify.actuate.RaftDescriptor.CommandDescriptor;
import io.raftify.actuate.RaftEndpoint;
import io.raftify.actuate.RaftEndpointWebExtension;
import io.raftify.actuate.RaftKeysEndpoint;
import io.raftify.actuate.StandardJson;
import io.raftify.node.RaftNode;
import io.raftify.replication.HoldBack;
import io.raftify.replication.PendingTimers;
import io.raftify.replication.ReplicatedBeans;
import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.ReplicatedStateMachine;
import io.raftify.replication.observe.BeanStatistics;
import io.raftify.replication.scan.ResolvedNode;
import java.util.stream.Stream;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.actuate.autoconfigure.endpoint.expose.EndpointExposure;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;

/** Auto-configuration for the {@link RaftEndpoint}. */
@AutoConfiguration(after = RaftifyAutoConfiguration.class)
@ConditionalOnClass({Endpoint.class, ConditionalOnAvailableEndpoint.class})
@ConditionalOnBean(RaftNode.class)
@Import(ResolvedNode.class)
public final class RaftifyEndpointAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean
    @ConditionalOnAvailableEndpoint
    RaftEndpoint raftEndpoint(ResolvedNode node, ReplicatedBeans beans, HoldBack holdBack, ApplicationContext context) {
        return new RaftEndpoint(
                node.get(),
                () -> beans.commands().stream()
                        .map(method -> describe(method, holdBack))
                        .toList(),
                ReplicatedStateMachine::commandName,
                context,
                OperatorCheck.of(context),
                () -> context.getBeanProvider(PendingTimers.class).stream()
                        .flatMap(RaftifyEndpointAutoConfiguration::retainedArguments)
                        .toList(),
                (request, timeout) -> context.getBeanProvider(BackupTrigger.class)
                        .getIfAvailable(() -> BackupTrigger.NONE)
                        .backUpNow(request, timeout));
    }

    private static Stream<String> retainedArguments(PendingTimers timers) {
        return timers.tasks().stream().flatMap(task -> {
            long rows = (long) task.pending() + timers.details(task.task()).deadLetters();
            return rows == 0
                    ? Stream.empty()
                    : Stream.of("Pending timers, effects or dead letters of '" + task.task() + "' (" + rows
                            + ") keep their keys and arguments. See 'raftify timers'.");
        });
    }

    @Bean
    @ConditionalOnMissingBean
    @ConditionalOnAvailableEndpoint
    RaftBackupEndpoint raftBackupEndpoint(RaftNode node, ApplicationContext context) {
        return new RaftBackupEndpoint(node, OperatorCheck.of(context));
    }

    @Bean
    @ConditionalOnMissingBean
    @ConditionalOnAvailableEndpoint
    RaftKeysEndpoint raftKeysEndpoint(ResolvedNode node, ApplicationContext context) {
        return new RaftKeysEndpoint(node.get(), context, OperatorCheck.of(context));
    }

    @Bean
    @ConditionalOnMissingBean
    @ConditionalOnBean(RaftEndpoint.class)
    @ConditionalOnAvailableEndpoint(exposure = EndpointExposure.WEB)
    RaftEndpointWebExtension raftEndpointWebExtension(RaftEndpoint endpoint, BeanStatistics statistics) {
        return new RaftEndpointWebExtension(
                endpoint, statistics::mapEntries, statistics::mapBytes, new JournalDescriptors(statistics));
    }

    @Bean
    static StandardJson raftStandardJson() {
        return new StandardJson();
    }

    private static CommandDescriptor describe(ReplicatedMethod method, HoldBack holdBack) {
        return new CommandDescriptor(
                method.command(), method.version(), method.beanName(), method.signature(), holdBack.reason(method));
    }
}
