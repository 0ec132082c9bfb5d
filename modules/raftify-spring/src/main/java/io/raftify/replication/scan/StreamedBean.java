package io.raftify.replication.scan;

import io.raftify.node.StateSnapshot;
import io.raftify.replication.StreamedState;
import io.raftify.replication.state.StreamedPart;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A {@link StreamedState} of the application, as the room of state sees it. */
final class StreamedBean implements StreamedPart {

    private final StreamedState bean;
    private final Supplier<Path> directory;

    /** Weak, because an image may be dropped without being written. */
    private final Set<PendingSnapshot> pending = Collections.newSetFromMap(new WeakHashMap<>());

    /** @param directory can hold a temporary file */
    StreamedBean(StreamedState bean, Supplier<Path> directory) {
        this.bean = bean;
        this.directory = directory;
    }

    @Override
    public StateSnapshot snapshot() {
        return bean.snapshot();
    }

    @Override
    public synchronized StateSnapshot snapshotForImage() {
        PendingSnapshot snapshot = new PendingSnapshot(bean.snapshot());
        pending.add(snapshot);
        return snapshot;
    }

    @Override
    public synchronized void restore(InputStream in) throws IOException {
        pending.forEach(snapshot -> snapshot.detach(directory.get()));
        pending.clear();
        bean.restore(in);
    }

    @Override
    public byte @Nullable [] digest() {
        return bean.digest();
    }
}
