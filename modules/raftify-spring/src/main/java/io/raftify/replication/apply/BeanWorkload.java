package io.raftify.replication.apply;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.model.BeanCatalog;
import io.raftify.replication.model.ReplicatedBean;
import io.raftify.replication.timers.TaskHandlers;
import io.raftify.replication.wire.CommandEnvelope;
import io.raftify.seam.WorkReferee;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Names the commands of replicated beans. Only the application's own commands can be refused, and its timers cannot. Thread-safe. */
@NullMarked
public final class BeanWorkload implements WorkReferee {

    /** The name follows the id of the codec, at the beginning of an envelope. */
    private static final int HEAD_BYTES = 1_024;

    private record Known(Kind kind, Origin origin) {}

    private static final Known UNNAMED = new Known(Kind.UNNAMED, Origin.CALLER);

    private final BeanCatalog catalog;
    private final TaskHandlers tasks;
    private final LongSupplier waitedNanos;
    private final Map<String, Known> commands = new ConcurrentHashMap<>();
    private volatile @Nullable Kind lastRun = Kind.UNNAMED;

    public BeanWorkload(BeanCatalog catalog, TaskHandlers tasks, LongSupplier waitedNanos) {
        this.catalog = catalog;
        this.tasks = tasks;
        this.waitedNanos = waitedNanos;
    }

    @Override
    public Kind kindOf(ByteBuffer command) {
        return named(nameOf(command)).kind();
    }

    @Override
    public Origin originOf(Kind kind) {
        return commands.getOrDefault(kind.name(), UNNAMED).origin();
    }

    /** The state machine begins to run this command. */
    public void running(String name) {
        lastRun = named(name).kind();
    }

    /** The running command is a timer that does not fire, such as a second proposal of one that has waited beyond its timeout. */
    public void timerSkipped() {
        lastRun = null;
    }

    @Override
    public @Nullable Kind lastRun() {
        return lastRun;
    }

    private Known named(String name) {
        Known known = commands.get(name);
        if (known == null) {
            known = commands.computeIfAbsent(name, this::classify);
        }
        return known != null ? known : UNNAMED;
    }

    /** Returns null if this build has no such command. */
    private @Nullable Known classify(String name) {
        BeanCatalog.Target target = catalog.isReady() ? catalog.command(name) : null;
        if (target == null) {
            return null;
        }
        ReplicatedMethod command = target.method();
        if (tasks.isTaskCommand(command)) {
            return new Known(new Kind(name, false), tasks.isTimer(command) ? Origin.TIMER : Origin.EFFECT);
        }
        return new Known(new Kind(name, !ReplicatedBean.isLibrary(command.beanClass())), Origin.CALLER);
    }

    /** Copies only the head, because protobuf would copy all of a read-only buffer. Returns an empty name for bytes that are no envelope. */
    private static String nameOf(ByteBuffer envelope) {
        byte[] head = new byte[Math.min(envelope.remaining(), HEAD_BYTES)];
        envelope.get(envelope.position(), head);
        CodedInputStream fields = CodedInputStream.newInstance(head);
        try {
            for (int tag = fields.readTag(); tag != 0; tag = fields.readTag()) {
                if (WireFormat.getTagFieldNumber(tag) == CommandEnvelope.COMMAND_FIELD_NUMBER) {
                    return fields.readString();
                }
                fields.skipField(tag);
            }
            return "";
        } catch (IOException unreadable) {
            return "";
        }
    }

    @Override
    public long waitedNanos() {
        return waitedNanos.getAsLong();
    }
}
