package io.raftify.annotation;

import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The values of an {@link Attempt} beyond its components, kept for as long as that object is reachable. A record has no other fields, and
 * another component would break the record patterns, equality checks and JSON of existing applications.
 */
record AttemptDetails(long position, int number) {

    private static final Map<Identity, AttemptDetails> BY_ATTEMPT = new ConcurrentHashMap<>();
    private static final ReferenceQueue<Attempt> COLLECTED = new ReferenceQueue<>();

    static void attach(Attempt attempt, long position, int number) {
        for (Reference<?> gone = COLLECTED.poll(); gone != null; gone = COLLECTED.poll()) {
            BY_ATTEMPT.remove((Identity) gone);
        }
        BY_ATTEMPT.put(new Identity(attempt, COLLECTED), new AttemptDetails(position, number));
    }

    static AttemptDetails of(Attempt attempt) {
        AttemptDetails details;
        try {
            details = BY_ATTEMPT.get(new Identity(attempt, null));
        } finally {
            Reference.reachabilityFence(attempt);
        }
        if (details == null) {
            throw new IllegalStateException(
                    "This Attempt has no position or number, because it was created by its constructor. Use Attempt.of, or the object that the effect received.");
        }
        return details;
    }

    /** Two attempts of one effect in one term are equal, but have different numbers. */
    private static final class Identity extends WeakReference<Attempt> {

        private final int hash;

        Identity(Attempt attempt, @Nullable ReferenceQueue<Attempt> queue) {
            super(attempt, queue);
            this.hash = System.identityHashCode(attempt);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            Attempt attempt = get();
            return this == other
                    || (attempt != null && other instanceof Identity identity && identity.refersTo(attempt));
        }

        @Override
        public int hashCode() {
            return hash;
        }
    }
}
