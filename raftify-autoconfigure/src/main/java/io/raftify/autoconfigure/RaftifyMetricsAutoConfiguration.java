package io.raftify.autoconfigure;

import io.micrometer.core.instrument.MeterRegistry;
import io.raftify.actuate.BeanMetrics;
import io.raftify.actuate.CallObservationMetrics;
import io.raftify.actuate.CertificateMetrics;
import io.raftify.actuate.ClusterMetrics;
import io.raftify.actuate.CommandMetrics;
import io.raftify.actuate.DivergenceMetrics;
import io.raftify.actuate.MeterRemoval;
import io.raftify.actuate.PeerMetrics;
import io.raftify.actuate.RaftMetrics;
import io.raftify.actuate.TimingMetrics;
import io.raftify.replication.CommandListener;
import io.raftify.replication.ReplicatedBeans;
import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.ReplicatedStateMachine;
import io.raftify.replication.StateDivergence;
import io.raftify.replication.observe.BeanStatistics;
import io.raftify.replication.observe.CallObserver;
import io.raftify.replication.observe.ObservedCall;
import io.raftify.replication.scan.ResolvedNode;
import io.raftify.tls.CertificateWatch;
import java.util.Map;
import java.util.function.Consumer;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.event.ContextRefreshedEvent;

/** Auto-configuration for the member's meters. */
@AutoConfiguration(
        after = RaftifyAutoConfiguration.class,
        afterName = {
            "org.springframework.boot.micrometer.metrics.autoconfigure.MetricsAutoConfiguration",
            "org.springframework.boot.micrometer.metrics.autoconfigure.CompositeMeterRegistryAutoConfiguration"
        })
@ConditionalOnClass(MeterRegistry.class)
@ConditionalOnBean(MeterRegistry.class)
@Conditional(OnMemberOrClientCondition.class)
@Import(ResolvedNode.class)
public final class RaftifyMetricsAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean
    @ConditionalOnClient(false)
    RaftMetrics raftMetrics(ResolvedNode node) {
        return new RaftMetrics(node.get());
    }

    @Bean
    @Lazy(false)
    MeterRemoval raftMeterRemoval(ListableBeanFactory beans) {
        return new MeterRemoval(beans.getBeansOfType(MeterRegistry.class).values());
    }

    @Bean
    CommandListener raftCommandMetrics(MeterRegistry registry) {
        CommandMetrics metrics = new CommandMetrics(registry);
        return (command, fate, duration) -> metrics.record(command, OutcomeTag.of(fate), duration);
    }

    @Bean
    @ConditionalOnClient(false)
    ClusterMetrics raftClusterMetrics(ResolvedNode node, ObjectProvider<ReplicatedStateMachine> beans) {
        ReplicatedStateMachine stateMachine = beans.getIfAvailable();
        return new ClusterMetrics(node.get(), () -> stateMachine == null ? null : stateMachine.refusal());
    }

    @Bean
    @Lazy(false)
    @ConditionalOnClient(false)
    TimingMetrics raftTimingMetrics(ResolvedNode node, MeterRegistry registry) {
        TimingMetrics metrics = new TimingMetrics(registry);
        node.get().addTimingListener(metrics);
        return metrics;
    }

    /** The peers are known only after the member has started. */
    @Bean
    @ConditionalOnClient(false)
    ApplicationListener<ContextRefreshedEvent> raftPeerMetrics(ResolvedNode node, MeterRegistry registry) {
        PeerMetrics metrics = new PeerMetrics(node.get(), registry);
        return event -> metrics.update();
    }

    /** The certificates are known only after all singletons were created. */
    @Bean
    ApplicationListener<ContextRefreshedEvent> raftCertificateMetrics(
            ObjectProvider<CertificateWatch> certificates, MeterRegistry registry) {
        return event -> certificates.ifAvailable(watch -> CertificateMetrics.register(watch, registry));
    }

    @Bean
    CallObserver raftCallMetrics(MeterRegistry registry) {
        BeanMetrics metrics = new BeanMetrics(registry);
        Consumer<ObservedCall> recording = call -> {
            if (call.isCommand()) {
                metrics.recordCommand(call.nanos());
            } else {
                metrics.recordQuery(call.name(), OutcomeTag.of(call.outcome()), call.nanos());
            }
        };
        return call -> recording;
    }

    @Bean
    static CallObservationMetrics raftCallObservationMetrics() {
        return new CallObservationMetrics();
    }

    /** The commands are known only after all singletons were created. */
    @Bean
    ApplicationListener<ContextRefreshedEvent> raftCommandSeries(
            MeterRegistry registry, ObjectProvider<ReplicatedBeans> beans, ApplicationContext context) {
        CommandMetrics metrics = new CommandMetrics(registry);
        return event -> beans.ifAvailable(replicated -> {
            if (!context.equals(event.getApplicationContext())) {
                return; // A child context can be refreshed before the beans are known.
            }
            BeanStatistics statistics = context.getBean(BeanStatistics.class);
            BeanMetrics beanMetrics = new BeanMetrics(registry);
            if (OnClientCondition.isClient(context.getEnvironment(), context)) {
                beanMetrics.register(statistics.queries(), Map::of);
            } else {
                beanMetrics.register(statistics.queries(), statistics::stateSizes);
                beanMetrics.registerMaps(statistics::mapEntries, statistics::mapBytes);
                statistics
                        .journals()
                        .forEach(journal -> beanMetrics.registerJournal(() -> JournalDescriptors.read(journal)));
            }
            for (ReplicatedMethod command : replicated.commands()) {
                for (CommandListener.Outcome outcome : CommandListener.Outcome.values()) {
                    metrics.register(command.command(), OutcomeTag.of(outcome));
                }
            }
        });
    }

    @Bean
    @ConditionalOnClient(false)
    ApplicationListener<PayloadApplicationEvent<StateDivergence>> raftDivergenceMetrics(MeterRegistry registry) {
        DivergenceMetrics metrics = new DivergenceMetrics(registry);
        return ApplicationListener.forPayload(divergence -> metrics.record(divergence.odd(), divergence.fields()));
    }
}
