package io.raftify.coordination;

import io.raftify.node.OverloadedException;
import io.raftify.node.RaftException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Admits a few callers per lock to the cluster's queue, and keeps the others waiting here in the order of their arrival. So one member
 * can neither fill that queue nor make other members wait for all of its threads. Thread-safe.
 */
final class LocalQueues {

    static final int MAX_ADMITTED = 32;

    private static final class Queue {
        final Set<Place> admitted = new HashSet<>();
        final Set<Place> waiting = new LinkedHashSet<>();
    }

    private final Map<String, Queue> queues = new HashMap<>();
    private int places;

    /** The caller must leave the place when it has stopped waiting and no longer holds the lock. */
    synchronized Place enter(String name) {
        if (places >= Claims.MAX_CLAIMS) {
            throw new OverloadedException("Lock '" + Arguments.printable(name) + "' was not acquired: this member has "
                    + Claims.MAX_CLAIMS + " lock holders and waiters. Retry later, or use shorter waits.");
        }
        places++;
        Place place = new Place(name);
        Queue queue = queues.computeIfAbsent(name, unused -> new Queue());
        queue.waiting.add(place);
        admit(queue);
        return place;
    }

    /** Fails the callers of one lock that are not admitted yet. */
    synchronized void fail(String name, Function<String, RaftException> failure) {
        Queue queue = queues.get(name);
        if (queue != null) {
            for (Place place : queue.waiting) {
                place.failure = failure;
                place.decided.countDown();
            }
        }
    }

    synchronized void failAll(Function<String, RaftException> failure) {
        queues.keySet().forEach(name -> fail(name, failure));
    }

    private synchronized void remove(Place place) {
        Queue queue = queues.get(place.name);
        if (queue != null && (queue.admitted.remove(place) || queue.waiting.remove(place))) {
            places--;
            admit(queue);
            if (queue.admitted.isEmpty()) {
                queues.remove(place.name);
            }
        }
    }

    private static void admit(Queue queue) {
        Iterator<Place> next = queue.waiting.iterator();
        while (queue.admitted.size() < MAX_ADMITTED && next.hasNext()) {
            Place place = next.next();
            next.remove();
            queue.admitted.add(place);
            place.decided.countDown();
        }
    }

    final class Place {

        private final String name;
        private final CountDownLatch decided = new CountDownLatch(1);
        private volatile @Nullable Function<String, RaftException> failure;

        private Place(String name) {
            this.name = name;
        }

        /** Returns whether the caller was admitted in time. */
        boolean awaitAdmission(long nanos) throws InterruptedException {
            boolean inTime = decided.await(nanos, TimeUnit.NANOSECONDS);
            Function<String, RaftException> failed = failure;
            if (failed != null) {
                throw failed.apply(name);
            }
            return inTime;
        }

        /** Idempotent. */
        void leave() {
            remove(this);
        }
    }
}
