package io.raftify.replication;

import io.raftify.node.ClusterClock;
import io.raftify.node.RaftNode;
import io.raftify.replication.divergence.DivergenceWatch;
import io.raftify.replication.encoding.CborFormat;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Fallback;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.Environment;
import org.springframework.util.function.SingletonSupplier;

/**
 * What turns annotated beans into replicated ones in any Spring application: import it beside a
 * {@link RaftNode} bean, made with a {@link ReplicatedStateMachine}, and a {@link ReplicationSettings} bean. Without a
 * {@code RaftNode} bean, commands and queries are refused; they never run locally without a word.
 */
@Configuration(proxyBeanMethods = false)
@Import(ProxyCreatorRegistrar.class)
public final class ReplicationConfiguration {

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static ReplicatedMethodAdvisor replicatedMethodAdvisor(
            ObjectProvider<ReplicatedBeans> beans,
            ObjectProvider<RaftNode> node,
            ObjectProvider<ReplicationSettings> settings,
            ObjectProvider<CommandOutcomes> outcomes,
            ObjectProvider<HoldBack> holdBack,
            ObjectProvider<CallObserver> observers,
            ObjectProvider<CommandListener> listeners) {
        return new ReplicatedMethodAdvisor(new ReplicatedMethodInterceptor(
                beans::getObject,
                () -> new CommandCaller(
                                node.getIfAvailable(),
                                holdBack.getObject(),
                                beans.getObject(),
                                settings.getObject().proposalTimeout(),
                                outcomes.getObject(),
                                listeners.orderedStream().toList())
                        .observedBy(observers.orderedStream().toList()),
                () -> new QueryCaller(
                                node.getIfAvailable(),
                                holdBack.getObject(),
                                beans.getObject().gate(),
                                settings.getObject().readTimeout())
                        .observedBy(observers.orderedStream().toList(), beans.getObject())));
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static ProxiedBeans replicatedProxiedBeans() {
        return new ProxiedBeans();
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static OtherContexts replicatedBeansOfOtherContexts(ApplicationContext context) {
        return new OtherContexts(context);
    }

    @Bean
    static CommandOutcomes commandOutcomes(
            ObjectProvider<RaftNode> node, ReplicatedBeans beans, ObjectProvider<ReplicationSettings> settings) {
        return new CommandOutcomes(node, beans, settings);
    }

    @Bean
    static HoldBack holdBack(ObjectProvider<RaftNode> node, ReplicatedBeans beans) {
        // Asked for with every command, so the bean factory is not.
        return new HoldBack(SingletonSupplier.of(node::getIfAvailable), beans);
    }

    /** Null without a member: there is nobody to be compared with. */
    @Bean
    static @Nullable DivergenceWatch divergenceWatch(
            ObjectProvider<RaftNode> node,
            ReplicatedBeans beans,
            HoldBack holdBack,
            ObjectProvider<ReplicationSettings> settings,
            ApplicationEventPublisher events) {
        RaftNode member = node.getIfAvailable();
        if (member == null) {
            return null;
        }
        Path diverged = settings.getObject().diverged();
        if (diverged != null) {
            beans.divergence().keepIn(diverged);
        }
        DivergenceWatch watch = new DivergenceWatch(
                member,
                beans.divergence(),
                holdBack::runsSameBuild,
                (index, members, fields) -> events.publishEvent(new StateDivergence(index, members, fields)));
        watch.begin();
        return watch;
    }

    /** A fallback, so that an application's own {@link java.time.InstantSource} is injected in preference to it. */
    @Bean
    @Fallback
    static ClusterClock raftClusterClock(ObjectProvider<RaftNode> node, ReplicatedBeans beans) {
        return new CommandAwareClock(node, beans.gate());
    }

    @Bean
    static StateWatch raftStateWatch(ReplicatedBeans beans) {
        return beans.afterApply().waiters();
    }

    @Bean
    static EventDelivery raftEventDelivery(ApplicationContext context, ReplicatedBeans beans) {
        return new EventDelivery(context, beans.afterApply());
    }

    @Bean
    static TimerLifecycle raftTimerLifecycle(ConfigurableListableBeanFactory beanFactory, ReplicatedBeans beans) {
        return new TimerLifecycle(beanFactory, beans);
    }

    @Bean
    static PendingTimers raftPendingTimers(
            ObjectProvider<RaftNode> node, ReplicatedBeans beans, TimerLifecycle lifecycle) {
        return new PendingTimers(beans, new CommandAwareClock(node, beans.gate()), lifecycle.counts());
    }

    @Bean
    static HistoryGuard raftHistoryGuard(ConfigurableListableBeanFactory beanFactory, ReplicatedBeans beans) {
        return new HistoryGuard(beanFactory, beans);
    }

    @Bean
    static CommandWatch commandWatch(ReplicatedBeans beans, ObjectProvider<ReplicationSettings> settings) {
        beans.watch().begin(settings.getObject().proposalTimeout());
        return beans.watch();
    }

    @Bean(ReplicatedBeans.BEAN_NAME)
    static ReplicatedBeans replicatedBeans(
            ConfigurableListableBeanFactory beanFactory,
            ObjectProvider<CommandCodec> codecs,
            ProxiedBeans proxied,
            Environment environment) {
        CborFormat format = new CborFormat();
        CommandCodec cbor = new CborCommandCodec(format);
        List<CommandCodec> all = new ArrayList<>(codecs.orderedStream().toList());
        CommandCodec own = codecs.getIfUnique();
        if (!all.isEmpty() && own == null) {
            throw new IllegalStateException("There are several CommandCodec beans; mark the one that is to write new"
                    + " entries @Primary, the others will read what they wrote.");
        }
        all.add(cbor);
        return new ReplicatedBeans(
                beanFactory,
                new Codecs(own != null ? own : cbor, all),
                format,
                proxied,
                new RollbackPolicy(environment));
    }
}
