package com.example.values;

import io.raftify.node.CommittedCommand;
import io.raftify.node.StateTables;
import io.raftify.node.StoredSnapshot;
import io.raftify.replication.DeterminismCheck;
import io.raftify.replication.ReplicatedBeans;
import io.raftify.replication.ReplicatedFields;
import io.raftify.replication.ReplicatedStateMachine;
import io.raftify.replication.ReplicationConfiguration;
import io.raftify.replication.ReplicationSettings;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.MapPropertySource;

/** The beans of a case in a plain Spring context, with their state machine and its tables. */
final class Replica implements AutoCloseable {

    static final String NODE_ID = "n1";

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    private final int formatLevel;
    private final ReplicatedStateMachine machine;
    private ObservedTables tables = new ObservedTables();

    // The beans get objects of the JDK, because the startup check would follow a callback through this whole package.
    private final AtomicReference<@Nullable Object> offered = new AtomicReference<>();
    private final List<@Nullable Object> received = new ArrayList<>();

    /** Starts the beans, and those that the callback registers. */
    Replica(Case tested, List<Class<?>> beans, Consumer<GenericApplicationContext> additions) {
        formatLevel = tested.formatLevel();
        context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("case", tested.properties()));
        context.register(ReplicationConfiguration.class);
        beans.forEach(bean -> context.registerBean(bean.getSimpleName(), bean, offered, received));
        context.registerBean(
                ReplicationSettings.class,
                () -> new ReplicationSettings(NODE_ID, TIMEOUT, TIMEOUT, DeterminismCheck.WARN, null));
        context.registerBean(
                ReplicatedStateMachine.class, () -> new ReplicatedStateMachine(bean(ReplicatedBeans.class)));
        additions.accept(context);
        context.refresh();
        machine = bean(ReplicatedStateMachine.class);
        machine.attach(tables);
        machine.useFormatLevel(formatLevel);
    }

    <T> T bean(Class<T> type) {
        return context.getBean(type);
    }

    /** Sets the value that the next command returns or stores. */
    void offer(@Nullable Object value) {
        offered.set(value);
    }

    /** What the last command has got as its arguments, or has read from the state. */
    List<@Nullable Object> received() {
        return received;
    }

    byte[] apply(CommittedCommand command) {
        received.clear();
        return machine.apply(command);
    }

    ObservedTables tables() {
        return tables;
    }

    /** The digests that members compare, by field. */
    String digests() {
        return ReplicatedFields.read(
                bean(ReplicatedBeans.class),
                fields -> fields.stream()
                        .map(field -> field.name() + "=" + field.digest())
                        .sorted()
                        .toList()
                        .toString());
    }

    byte[] snapshot() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        machine.snapshot().writeTo(bytes);
        return bytes.toByteArray();
    }

    /** The snapshot refers to the tables of the replica that has taken it. */
    void restore(byte[] snapshot, ObservedTables ofSnapshot) throws IOException {
        ObservedTables restored = ofSnapshot.copy();
        machine.restore(new StoredSnapshot() {
            @Override
            public InputStream open() {
                return new ByteArrayInputStream(snapshot);
            }

            @Override
            public StateTables tables() {
                return restored;
            }

            @Override
            public int formatLevel() {
                return formatLevel;
            }
        });
        tables = restored;
    }

    @Override
    public void close() {
        context.close();
    }
}
