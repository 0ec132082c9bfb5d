package io.raftify.replication;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftify.benchmarks.shop.app.RandomOrders;
import io.raftify.benchmarks.shop.app.Shop;
import io.raftify.replication.timers.TimerLifecycle;
import io.raftify.replication.wire.CommandOutcome;
import io.raftify.storage.table.MemberTables;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.aop.config.AopConfigUtils;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/**
 * A bean, such as the shop, on an {@link ImmediateNode}, with a member's tables and the highest format level.
 *
 * <p>It lacks what a member adds to each entry: the stored idempotency key, the replay record, and the hashes and digests that members
 * compare. Timers and effects are scheduled, but do not run.
 */
final class ImmediateShop implements AutoCloseable {

    static final RandomOrders ORDERS = new RandomOrders(RandomOrders.FULL_SIZE);

    /** That of a member with the default settings. */
    private static final long CHECKPOINT_BYTES = 64 << 20;

    private final MemberTables tables;
    private final AnnotationConfigApplicationContext context;
    private final ImmediateNode node;

    ImmediateShop(Class<?> component) throws IOException {
        tables = new MemberTables(Files.createTempDirectory("raftify-shop"), true, CHECKPOINT_BYTES, () -> true);
        context = new AnnotationConfigApplicationContext();
        // As Spring Boot does. Otherwise the proxy of a bean would have only its interfaces.
        AopConfigUtils.registerAutoProxyCreatorIfNecessary(context);
        AopConfigUtils.forceAutoProxyCreatorToUseClassProxying(context);
        context.register(Application.class, component);
        context.refresh();
        // Its threads would propose, and the node is for one thread.
        context.getBean(TimerLifecycle.class).stop();
        node = context.getBean(ImmediateNode.class);
        ReplicatedStateMachine stateMachine = context.getBean(ReplicatedStateMachine.class);
        stateMachine.attach(tables.current());

        context.getBeanProvider(Shop.class).ifAvailable(shop -> shop.open(0, ORDERS.size()));
    }

    Shop shop() {
        return context.getBean(Shop.class);
    }

    <T> T bean(Class<T> type) {
        return context.getBean(type);
    }

    ImmediateNode node() {
        return node;
    }

    List<Runnable> prepare(ShopCommand command, int count) {
        return Stream.generate(() -> command.prepare(context, ORDERS))
                .limit(count)
                .toList();
    }

    /** An entry that is only applied has no caller to whom its exception would be thrown. */
    static void requireSuccess(byte[] answer) throws InvalidProtocolBufferException {
        CommandOutcome outcome = CommandOutcome.parseFrom(answer);
        if (outcome.hasException()) {
            throw new IllegalStateException("A measured command failed: " + outcome.getException());
        }
    }

    /** Moves the changed rows from the heap to the table file. */
    void merge() throws IOException {
        tables.flush();
    }

    void mergeIfDue() throws IOException {
        if (tables.isCheckpointDue()) {
            merge();
        }
    }

    @Override
    public void close() {
        context.close();
        tables.delete();
    }

    @Configuration(proxyBeanMethods = false)
    @Import(ReplicationConfiguration.class)
    static class Application {

        @Bean
        ReplicationSettings settings() {
            return new ReplicationSettings("n1", Duration.ofSeconds(5), Duration.ofSeconds(5));
        }

        @Bean
        ReplicatedStateMachine stateMachine(ReplicatedBeans beans) {
            return new ReplicatedStateMachine(beans);
        }

        @Bean
        ImmediateNode node(ReplicatedStateMachine stateMachine) {
            return new ImmediateNode(stateMachine);
        }
    }
}
