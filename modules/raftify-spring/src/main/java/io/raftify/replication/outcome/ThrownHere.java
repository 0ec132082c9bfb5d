package io.raftify.replication.outcome;

import com.google.protobuf.ByteString;
import io.raftify.replication.isolation.StateExits;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Passes what the beans of this member throw to the callers on this member: to each what its own call threw, once, and only as long
 * as it waits. Thread-safe.
 */
public final class ThrownHere {

    private static final Throwable NOTHING = new Throwable(null, null, false, false) {
        private static final long serialVersionUID = 1L;
    };

    /** By the seed of the call, which no other call has. */
    private final Map<ByteString, Throwable> bySeed = new ConcurrentHashMap<>();

    private final StateExits exits;

    public ThrownHere(StateExits exits) {
        this.exits = exits;
    }

    /** A caller waits, and must {@link #take} in the end. */
    public void await(ByteString seed) {
        bySeed.put(seed, NOTHING);
    }

    /**
     * A command threw; nobody here may wait for it. What the exception holds of the state would go on changing with the state, or let
     * its caller change that, so it gets copies.
     */
    public void threw(ByteString seed, Throwable thrown) {
        if (bySeed.containsKey(seed)) {
            exits.exception(thrown);
            bySeed.replace(seed, thrown);
        }
    }

    public boolean isThere(ByteString seed) {
        Throwable thrown = bySeed.get(seed);
        return thrown != null && thrown != NOTHING;
    }

    /** What it threw here; null if nothing yet, or if it was applied in another call. The caller waits no longer. */
    public @Nullable Throwable take(ByteString seed) {
        Throwable thrown = bySeed.remove(seed);
        return thrown != NOTHING ? thrown : null;
    }
}
