package io.raftify.replication.lost;

import io.raftify.replication.encoding.exact.ConvertedValues;
import io.raftify.replication.isolation.Parts;
import io.raftify.replication.isolation.PartsReader;
import io.raftify.replication.isolation.PlainContainers;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Records the baselines of all objects that a value reaches, up to a size. It does not recurse. Not thread-safe. */
final class ObjectGraph {

    /** Estimates, which include the baseline. */
    private static final int OBJECT_BYTES = 160;

    private static final int VALUE_BYTES = 24;

    private final PartsReader reader;
    private final long maxBytes;
    private final Set<Identity> excluded;
    private final Map<Identity, Baseline> baselines = new LinkedHashMap<>();
    private final Deque<Baseline> pending = new ArrayDeque<>();
    private long bytes;
    private boolean hidesObjects;
    private boolean skipsObjects;

    /** @param excluded the objects at which the walk stops */
    ObjectGraph(PartsReader reader, long maxBytes, Set<Identity> excluded) {
        this.reader = reader;
        this.maxBytes = maxBytes;
        this.excluded = excluded;
    }

    static ObjectGraph of(@Nullable Object root, PartsReader reader, long maxBytes) {
        ObjectGraph graph = new ObjectGraph(reader, maxBytes, Set.of());
        graph.add(root);
        return graph;
    }

    void add(@Nullable Object root) {
        visit(root, null);
        visitPending();
    }

    void addPartsOf(Baseline parent) {
        pending.add(parent);
        visitPending();
    }

    private void visitPending() {
        while (!pending.isEmpty()) {
            Baseline parent = pending.remove();
            List<@Nullable Object> values = parent.parts().values();
            if (parent.parts().kind() != Parts.Kind.CLONE) {
                for (int i = 0; i < values.size() && isComplete(); i++) {
                    visit(values.get(i), parent.ownerOf(i));
                }
            }
        }
    }

    private void visit(@Nullable Object value, @Nullable Field owner) {
        bytes += VALUE_BYTES + contentBytes(value);
        if (value == null || Values.isScalar(value) || !isComplete()) {
            return;
        }
        Identity identity = new Identity(value);
        if (baselines.containsKey(identity) || excluded.contains(identity)) {
            return;
        }
        if (hasMoreValuesThan(value, (maxBytes - bytes) / VALUE_BYTES)) {
            // Reading a container copies all its elements.
            bytes = maxBytes + 1;
            return;
        }
        Parts parts = reader.read(value);
        if (parts != null) {
            Baseline baseline = new Baseline(value, owner, parts);
            baselines.put(identity, baseline);
            pending.add(baseline);
            bytes += OBJECT_BYTES;
        } else {
            hidesObjects |= ConvertedValues.hasMutableStoredForm(value);
            skipsObjects |= reader.skips(value);
        }
    }

    private static boolean hasMoreValuesThan(Object value, long limit) {
        return PlainContainers.isPlain(value)
                && PlainContainers.contents(value, limit + 1).size() > limit;
    }

    private static long contentBytes(@Nullable Object value) {
        if (value instanceof String text) {
            return text.length();
        }
        if (value == null || !value.getClass().isArray()) {
            return 0;
        }
        // The baseline holds the content of an array a second time.
        return 2L * Array.getLength(value) * (value instanceof byte[] ? 1 : Long.BYTES);
    }

    /** False if the walk has stopped at the size limit. */
    boolean isComplete() {
        return bytes <= maxBytes;
    }

    /** Whether the walk has met a converted or skipped value that can hold mutable objects. */
    boolean hidesObjects() {
        return hidesObjects || skipsObjects;
    }

    /** Whether the walk has met a value that the reader {@linkplain PartsReader#skips skips}. */
    boolean skipsObjects() {
        return skipsObjects;
    }

    boolean contains(Object object) {
        return baselines.containsKey(new Identity(object));
    }

    long bytes() {
        return bytes;
    }

    /** In the order of the walk, which begins with the objects that are nearest to the root. */
    Map<Identity, Baseline> baselines() {
        return baselines;
    }
}
