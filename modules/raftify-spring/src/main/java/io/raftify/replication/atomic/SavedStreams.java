package io.raftify.replication.atomic;

import io.raftify.node.StateSnapshot;
import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.hash.HashedOutput;
import io.raftify.replication.model.ReplicatedBean;
import io.raftify.replication.state.StreamedPart;
import io.raftify.replication.support.SpilledBytes;
import io.raftify.replication.undo.Failures;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The streamed states that the running command can change. Each is serialized only if the command fails. Used by the apply thread. */
final class SavedStreams {

    private static final Logger log = LoggerFactory.getLogger(SavedStreams.class);

    private static final class Saved {
        final ReplicatedBean bean;

        @Nullable StateSnapshot snapshot;

        /** Whether a command of this bean has run. Unlike the reach of a command, that is the same in every build. */
        boolean entered;

        Saved(ReplicatedBean bean, StateSnapshot snapshot) {
            this.bean = bean;
            this.snapshot = snapshot;
        }

        /** The snapshot refers to the old state, which must not fill the heap during the restore. */
        StateSnapshot takeSnapshot() {
            StateSnapshot taken = Objects.requireNonNull(snapshot);
            snapshot = null;
            return taken;
        }
    }

    private final CostlySaves costs;
    private final Path directory;

    /** A snapshot restores streamed states in the order of their bean names, and so does a rollback. */
    private final Map<String, Saved> byBean = new TreeMap<>();

    /** @param directory holds the bytes of a large state during a rollback */
    SavedStreams(CostlySaves costs, Path directory) {
        this.directory = directory;
        this.costs = costs;
    }

    boolean has(ReplicatedBean bean) {
        return byBean.containsKey(bean.name());
    }

    void save(ReplicatedBean bean, ReplicatedMethod command) {
        Saved saved = byBean.get(bean.name());
        if (saved == null) {
            long start = System.nanoTime();
            saved = new Saved(bean, snapshotOf(bean));
            byBean.put(bean.name(), saved);
            costs.observe(command, bean, System.nanoTime() - start);
        }
        saved.entered |= bean.name().equals(command.beanName());
    }

    /**
     * Returns a test that tells later whether the streamed state has changed. A state that cannot be serialized counts as changed. The
     * bean's digest decides if it has one, because the bytes of equal states can differ, as with a hash table.
     */
    static BooleanSupplier watch(ReplicatedBean bean) {
        byte[] digest = digestOf(bean);
        if (digest != null) {
            return () -> !Arrays.equals(digest, digestOf(bean));
        }
        StateSnapshot snapshot = snapshotOf(bean);
        return () -> {
            HashedOutput before = new HashedOutput();
            HashedOutput now = new HashedOutput();
            return !write(snapshot, bean, before)
                    || !write(snapshotOf(bean), bean, now)
                    || !Arrays.equals(before.wholeHash(), now.wholeHash());
        };
    }

    /** Null also if the bean's code fails. */
    private static byte @Nullable [] digestOf(ReplicatedBean bean) {
        try {
            byte[] digest = streamOf(bean).digest();
            return digest == null ? null : digest.clone();
        } catch (Throwable failure) {
            Failures.requireShared(failure);
            return null;
        }
    }

    /** A failure matters only if the command throws. It may be the very command that mends the state. */
    private static StateSnapshot snapshotOf(ReplicatedBean bean) {
        try {
            return streamOf(bean).snapshot();
        } catch (Throwable failure) {
            Failures.requireShared(failure);
            return out -> {
                throw new IOException("snapshot() has failed", failure);
            };
        }
    }

    private static StreamedPart streamOf(ReplicatedBean bean) {
        return Objects.requireNonNull(bean.state().streamed());
    }

    void forget() {
        byBean.clear();
    }

    /** Returns the classes of the beans that may have kept changes. */
    List<String> restore() {
        List<String> problems = new ArrayList<>();
        for (Saved saved : byBean.values()) {
            if (!restore(saved)) {
                problems.add(saved.bean.type().getName());
            }
        }
        forget();
        return problems;
    }

    /** Even unchanged bytes need a restore, which may rebuild an index of the replicated fields. */
    private boolean restore(Saved saved) {
        SpilledBytes before = new SpilledBytes(directory);
        try {
            return write(saved.takeSnapshot(), saved.bean, before) ? restore(saved.bean, before) : !saved.entered;
        } finally {
            before.release();
        }
    }

    private static boolean restore(ReplicatedBean bean, SpilledBytes bytes) {
        try {
            streamOf(bean).restore(bytes.read());
            return true;
        } catch (Throwable failure) {
            Failures.requireShared(failure);
            log.error("A rollback is incomplete, because restore() of the bean '{}' has failed.", bean.name(), failure);
            return false;
        }
    }

    /** Returns false if the bean's code fails. */
    private static boolean write(StateSnapshot snapshot, ReplicatedBean bean, OutputStream bytes) {
        try {
            snapshot.writeTo(bytes);
            return true;
        } catch (Throwable failure) {
            Failures.requireShared(failure);
            log.error(
                    "The snapshot of the bean '{}' has failed after an exception of a command.", bean.name(), failure);
            return false;
        }
    }
}
