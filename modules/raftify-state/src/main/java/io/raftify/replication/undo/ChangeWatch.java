package io.raftify.replication.undo;

import io.raftify.replication.undo.BeanRoot.Use;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether a part of the running command has changed the heap state. It costs about as much as saving that part for a rollback.
 *
 * <p>It remembers each object when that part can first reach it, and the facades tell it of their writes. Each notice also goes to the
 * watches that were begun earlier.
 *
 * @since 0.1.0
 */
public final class ChangeWatch implements AutoCloseable {

    private final UndoLog log;
    private final @Nullable ChangeWatch outer;
    private final Baseline state;

    /** The beans whose fields are remembered, and the collections with a facade whose content is. */
    private final Set<Object> remembered = Collections.newSetFromMap(new IdentityHashMap<>(4));

    /** Tells whether the last write that a facade has announced was without effect. */
    private BooleanSupplier lastWriteFailed = () -> true;

    private boolean written;

    ChangeWatch(UndoLog log, @Nullable ChangeWatch outer) {
        this.log = log;
        this.outer = outer;
        this.state = new Baseline(log.saved);
    }

    /** Adds an object that the watched code receives. The state may hold it, now or later. */
    public void addArgument(@Nullable Object argument) {
        state.add(argument);
        state.follow();
    }

    /** Adds the fields that the watched code can use. The log must have saved them. */
    public void add(BeanRoot.Part part) {
        BeanRoot root = part.root;
        for (ChangeWatch watch = this; watch != null; watch = watch.outer) {
            if (watch.remembered.add(root.bean)) {
                watch.state.addFields(root.bean, root.layout);
            }
        }
        for (int i = 0; i < part.uses.length; i++) {
            if (part.uses[i] != Use.NONE) {
                reaches(Layout.read(root.layout.followed[i], root.bean));
            }
            if (part.uses[i] == Use.ALIAS) {
                reaches(root.unguarded[i]);
            }
        }
        follow();
    }

    /** The watched code gets the value after the next {@link #follow}. */
    void reaches(@Nullable Object value) {
        for (ChangeWatch watch = this; watch != null && !watch.written; watch = watch.outer) {
            watch.state.add(value);
        }
    }

    void follow() {
        for (ChangeWatch watch = this; watch != null && !watch.written; watch = watch.outer) {
            watch.state.follow();
        }
    }

    /** @param witness gives a test that tells later whether the write was without effect */
    void beforeWrite(Supplier<BooleanSupplier> witness) {
        for (ChangeWatch watch = this; watch != null; watch = watch.outer) {
            watch.written = watch.written || !Baseline.passes(watch.lastWriteFailed);
            if (!watch.written) {
                watch.lastWriteFailed = witness.get();
            }
        }
    }

    /** Precedes writes of which the facade gives no further notice. */
    void beforeAnyWrites(Object collection) {
        for (ChangeWatch watch = this; watch != null && !watch.written; watch = watch.outer) {
            if (watch.remembered.add(collection)) {
                var unused = watch.state.addContent(collection);
            }
        }
    }

    /** Whether the state or an argument has changed since this watch has begun. */
    public boolean hasChanged() {
        return written || !Baseline.passes(lastWriteFailed) || !state.isUnchanged();
    }

    /** The number of values that this watch has remembered. */
    public long cost() {
        return state.size();
    }

    @Override
    public void close() {
        log.watch = outer;
    }
}
