package io.raftify.replication.lost;

import com.google.protobuf.ByteString;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A caller's request to learn what its command does with the arguments. Thread-safe. */
final class PendingInspection {

    private static final int MAX_PENDING = 1000;

    /** By the seed of the call, the oldest first. It is shared in the JVM, because a follower in a cluster test can apply the command too late. */
    private static final Map<ByteString, PendingInspection> BY_SEED = new LinkedHashMap<>();

    private final Place place;
    private volatile @Nullable ArgumentUse use;

    private PendingInspection(Place place) {
        this.place = place;
    }

    static synchronized void request(ByteString seed, Place place) {
        // A canceled call may never take its answer.
        if (BY_SEED.size() >= MAX_PENDING) {
            BY_SEED.remove(BY_SEED.keySet().iterator().next());
        }
        BY_SEED.put(seed, new PendingInspection(place));
    }

    /** Returns null unless a caller still needs an answer. */
    static synchronized @Nullable PendingInspection find(ByteString seed) {
        PendingInspection pending = BY_SEED.get(seed);
        return pending != null && pending.use == null && pending.place.isWatched() ? pending : null;
    }

    /** Ends the request. Returns null if no member has answered it. */
    static synchronized @Nullable ArgumentUse take(ByteString seed) {
        PendingInspection pending = BY_SEED.remove(seed);
        return pending == null ? null : pending.use;
    }

    Place place() {
        return place;
    }

    void complete(ArgumentUse answer) {
        use = answer;
    }
}
