package io.raftify.benchmarks.rollback;

import io.raftify.annotation.ReplicatedState;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Collections of immutable values in a bean's own field. Each command keeps their size. */
final class OwnCollections {

    private OwnCollections() {}

    static class MapAsQueue extends Shape {

        @ReplicatedState
        private final Map<Long, Integer> waiting = new LinkedHashMap<>();

        @ReplicatedState
        private long tickets;

        @Override
        protected void add(int from, int to) {
            for (int id = from; id < to; id++) {
                waiting.put(tickets++, id);
            }
        }

        @Override
        protected void change(int id, int other) {
            Iterator<Long> oldest = waiting.keySet().iterator();
            oldest.next();
            oldest.remove();
            waiting.put(tickets++, id);
        }
    }

    static class RemovalsByKey extends Shape {

        @ReplicatedState
        private final Map<Integer, Integer> waiting = new LinkedHashMap<>();

        @Override
        protected void add(int from, int to) {
            for (int id = from; id < to; id++) {
                waiting.put(id, id);
            }
        }

        @Override
        protected void change(int id, int other) {
            waiting.remove(id);
            waiting.put(id, other);
        }
    }

    static class ConcurrentQueue extends Shape {

        @ReplicatedState
        private final Queue<Integer> waiting = new ConcurrentLinkedQueue<>();

        @Override
        protected void add(int from, int to) {
            for (int id = from; id < to; id++) {
                waiting.add(id);
            }
        }

        @Override
        protected void change(int id, int other) {
            waiting.remove();
            waiting.add(id);
        }
    }

    static class SynchronizedMap extends Shape {

        @ReplicatedState
        private final Map<Integer, Long> counts = Collections.synchronizedMap(new HashMap<>());

        @Override
        protected void add(int from, int to) {
            for (int id = from; id < to; id++) {
                counts.put(id, 0L);
            }
        }

        @Override
        protected void change(int id, int other) {
            counts.merge(id, 1L, Long::sum);
        }
    }
}
