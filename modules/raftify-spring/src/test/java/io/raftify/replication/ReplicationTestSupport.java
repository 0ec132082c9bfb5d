package io.raftify.replication;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftify.node.CommittedCommand;
import io.raftify.replication.wire.CommandEnvelope;
import io.raftify.testnode.SingleMemberNode;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.ContextRefreshedEvent;

/** Contexts with replicated beans in front of a member of a cluster of one. */
public final class ReplicationTestSupport {

    private ReplicationTestSupport() {}

    public static ApplicationContextRunner context(Class<?>... beans) {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(AopAutoConfiguration.class))
                .withUserConfiguration(ReplicationConfiguration.class, Member.class)
                .withUserConfiguration(beans);
    }

    /** The context of a member at format level 4, where an atomic command copies the heap state. */
    public static ApplicationContextRunner copying(Class<?>... beans) {
        return context(beans)
                .withInitializer(context -> context.addApplicationListener(event -> {
                    if (event instanceof ContextRefreshedEvent) {
                        context.getBean(SingleMemberNode.class).setFormatLevel(4);
                    }
                }));
    }

    /** The context with that level of the startup check. */
    public static ApplicationContextRunner checking(DeterminismCheck level, ApplicationContextRunner context) {
        return context.withBean(
                "level",
                ReplicationSettings.class,
                () -> new ReplicationSettings("n1", Duration.ofMinutes(1), Duration.ofMinutes(1), level, null),
                bean -> bean.setPrimary(true));
    }

    /** Why a strict start fails; empty if it succeeds. */
    static String findings(ApplicationContextRunner context) {
        return failure(checking(DeterminismCheck.STRICT, context));
    }

    /** The first finding of a start with {@code warn}, which must succeed; empty if there is none. */
    static String warning(ApplicationContextRunner context) {
        StringBuilder warning = new StringBuilder();
        checking(DeterminismCheck.WARN, context)
                .run(started -> warning.append(
                        started.getBean(SingleMemberNode.class).warnings().getOrDefault("determinism", "")));
        return warning.toString();
    }

    /** Why the start fails; empty if it succeeds. */
    static String failure(ApplicationContextRunner context) {
        StringBuilder message = new StringBuilder();
        context.run(started -> message.append(
                started.getStartupFailure() == null
                        ? ""
                        : started.getStartupFailure().getMessage()));
        return message.toString();
    }

    /** Settings that allow the stored data of these fields to be dropped. */
    public static Supplier<HistorySettings> discarding(String... fields) {
        return () -> new HistorySettings(null, 0, Set.of(fields), Duration.ZERO);
    }

    /** The commands in the log. */
    public static List<CommandEnvelope> commands(SingleMemberNode node) {
        return node.entries().stream().map(ReplicationTestSupport::parse).toList();
    }

    /** As a member gets it that was not there when it was proposed. */
    public static CommittedCommand committed(long index, byte[] entry) {
        return new CommittedCommand(index, 1, 1_000, "0-1-" + index, "n2", entry);
    }

    private static CommandEnvelope parse(byte[] entry) {
        try {
            return CommandEnvelope.parseFrom(entry);
        } catch (InvalidProtocolBufferException broken) {
            throw new IllegalStateException(broken);
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class Member {

        /** Many beans of these tests break a rule on purpose, for example to count how often a command runs. */
        @Bean
        ReplicationSettings settings() {
            return new ReplicationSettings(
                    "n1", Duration.ofSeconds(60), Duration.ofSeconds(60), DeterminismCheck.WARN, null);
        }

        @Bean
        ReplicatedStateMachine stateMachine(ReplicatedBeans beans) {
            return new ReplicatedStateMachine(beans);
        }

        @Bean(initMethod = "start", destroyMethod = "close")
        SingleMemberNode node(ReplicatedStateMachine stateMachine) {
            return new SingleMemberNode("n1", stateMachine);
        }
    }
}
