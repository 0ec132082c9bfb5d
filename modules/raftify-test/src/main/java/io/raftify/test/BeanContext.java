package io.raftify.test;

import io.raftify.node.NodeStatus;
import io.raftify.node.RaftNode;
import io.raftify.node.RaftNodeSettings;
import io.raftify.node.StorageType;
import io.raftify.replication.HistoryGuard;
import io.raftify.replication.HistorySettings;
import io.raftify.replication.ReplicatedBeans;
import io.raftify.replication.ReplicatedStateMachine;
import io.raftify.replication.ReplicationConfiguration;
import io.raftify.replication.ReplicationSettings;
import io.raftify.replication.journal.OptionalReceivers;
import io.raftify.replication.lost.CopyWatch;
import io.raftify.test.network.InProcessNetwork;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.test.context.support.TestPropertySourceUtils;

/** A plain Spring context with replicated beans: with a member, or with a state machine alone that a log can be fed to. */
final class BeanContext implements AutoCloseable {

    private static final String NODE_ID = "n1";
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    private final IncompleteRollbacks rollbacks = new IncompleteRollbacks();
    private @Nullable Recording recording;

    private BeanContext(List<Class<?>> components, List<String> properties) {
        TestPropertySourceUtils.addInlinedPropertiesToEnvironment(context, properties.toArray(String[]::new));
        LostChanges.watchByDefault(context.getEnvironment());
        context.register(ReplicationConfiguration.class);
        components.forEach(context::register);
        context.registerBean(OptionalReceivers.class);
        context.registerBean(ReplicationSettings.class, this::replicationSettings);
        context.registerBean(
                ReplicatedStateMachine.class, () -> new ReplicatedStateMachine(context.getBean(ReplicatedBeans.class)));
    }

    private ReplicationSettings replicationSettings() {
        return Binder.get(context.getEnvironment())
                .bind("raftify.determinism.check", io.raftify.replication.DeterminismCheck.class)
                .map(level -> new ReplicationSettings(NODE_ID, PATIENCE, PATIENCE, level, null))
                .orElseGet(() -> new ReplicationSettings(NODE_ID, PATIENCE, PATIENCE));
    }

    /** Commands and queries go through a member, and are recorded. */
    static BeanContext recorded(List<Class<?>> components, List<String> properties) {
        BeanContext bean = new BeanContext(components, properties);
        AnnotationConfigApplicationContext context = bean.context;
        context.registerBean(
                RaftNode.class,
                () -> new InProcessMember(
                                settings(),
                                new RollbackCheck(bean.record(), bean.replicatedBeans(), bean.rollbacks),
                                new InProcessNetwork())
                        .node(),
                definition -> definition.setDestroyMethodName("close"));
        bean.refresh();
        bean.startMemberOrClose();
        return bean;
    }

    private void startMemberOrClose() {
        try {
            startMember();
        } catch (RuntimeException | Error notStarted) {
            close();
            throw notStarted;
        }
    }

    /** Not a bean: beside a state machine of the application's there must be no replicated beans. */
    private Recording record() {
        Recording made = new Recording(stateMachine(), replicatedBeans());
        recording = made;
        return made;
    }

    /** Of a context that records. */
    Recording recording() {
        return Objects.requireNonNull(recording, "not a context that records");
    }

    /** A command whose caller does not wait may still be on its way. */
    void awaitApplied() {
        RaftNode node = context.getBean(RaftNode.class);
        Patience.await("the last command to be applied", PATIENCE, () -> {
            NodeStatus status = node.status();
            return status.appliedIndex() == status.lastIndex() ? null : status.toString();
        });
    }

    private void startMember() {
        RaftNode node = context.getBean(RaftNode.class);
        node.start();
        Patience.await("the only member to lead", PATIENCE, () -> {
            NodeStatus status = node.status();
            return status.leading() ? null : status.toString();
        });
    }

    /** Nothing is called here; the state machine gets a log from elsewhere. */
    static BeanContext replica(List<Class<?>> components, List<String> properties) {
        BeanContext bean = new BeanContext(components, properties);
        bean.refresh();
        return bean;
    }

    /** Commands go through a member that keeps its log and replay record in the directory. */
    static BeanContext durable(List<Class<?>> components, List<String> properties, Path dataDir) {
        BeanContext bean = new BeanContext(components, properties);
        RaftNodeSettings settings = RaftNodeSettings.builder()
                .nodeId(NODE_ID)
                .peer(NODE_ID, MemberInitializer.address(1))
                .dataDir(dataDir)
                .build();
        bean.context.registerBean(
                RaftNode.class,
                () -> new InProcessMember(settings, bean.stateMachine(), new InProcessNetwork()).node());
        bean.refreshWithRecordIn(dataDir.resolve(HistorySettings.DIRECTORY_NAME));
        bean.startMemberOrClose();
        return bean;
    }

    /** A {@link #replica} that checks its log against the replay record in the directory. */
    static BeanContext checking(List<Class<?>> components, List<String> properties, Path record) {
        BeanContext bean = new BeanContext(components, properties);
        bean.refreshWithRecordIn(record);
        return bean;
    }

    private void refreshWithRecordIn(Path record) {
        Binder binder = Binder.get(context.getEnvironment());
        context.registerBean(
                HistorySettings.class,
                () -> new HistorySettings(
                        record,
                        binder.bind("raftify.replay.accept-through", Long.class).orElseGet(() -> 0L),
                        binder.bind("raftify.state.discard", Bindable.setOf(String.class))
                                .orElseGet(Set::of),
                        Duration.ZERO));
        refresh();
        bean(HistoryGuard.class).start();
    }

    private static RaftNodeSettings settings() {
        return RaftNodeSettings.builder()
                .nodeId(NODE_ID)
                .peer(NODE_ID, MemberInitializer.address(1))
                .storageType(StorageType.MEMORY)
                .build();
    }

    private void refresh() {
        try {
            context.refresh();
        } catch (RuntimeException notStarted) {
            context.close();
            throw notStarted;
        }
    }

    <T> T bean(Class<T> type) {
        return context.getBean(type);
    }

    ReplicatedStateMachine stateMachine() {
        return context.getBean(ReplicatedStateMachine.class);
    }

    ReplicatedBeans replicatedBeans() {
        return context.getBean(ReplicatedBeans.class);
    }

    @Override
    public void close() {
        Collection<CopyWatch> watches = context.isActive() ? LostChanges.watchesOf(context) : List.of();
        context.close();
        try {
            LostChanges.endTest(watches);
        } finally {
            rollbacks.endTest();
        }
    }
}
