package io.raftify.benchmarks.rollback;

import static java.util.Objects.requireNonNull;

import io.raftify.annotation.ReplicatedState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;

/** Collections of mutable entities that a command or its rollback must handle as a whole. */
final class CostlyCollections {

    private CostlyCollections() {}

    static class Synchronized extends Shape {

        @ReplicatedState
        private final List<Account> accounts = Collections.synchronizedList(new ArrayList<>());

        @Override
        protected void add(int from, int to) {
            for (int id = from; id < to; id++) {
                accounts.add(new Account(id));
            }
        }

        @Override
        protected void change(int id, int other) {
            accounts.get(id).cents++;
        }
    }

    static final class Recent extends LinkedHashMap<Long, Account> {

        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Long, Account> eldest) {
            return size() > 100_000;
        }
    }

    static class Evicting extends Shape {

        @ReplicatedState
        private final Map<Long, Account> accounts = new Recent();

        @ReplicatedState
        private long tickets;

        @Override
        protected void add(int from, int to) {
            for (int id = from; id < to; id++) {
                change(id, id);
            }
        }

        @Override
        protected void change(int id, int other) {
            accounts.put(tickets++, new Account(id));
        }
    }

    static class Blocking extends Shape {

        @ReplicatedState
        private final Queue<Account> accounts = new LinkedBlockingQueue<>();

        @Override
        protected void add(int from, int to) {
            for (int id = from; id < to; id++) {
                accounts.add(new Account(id));
            }
        }

        @Override
        protected void change(int id, int other) {
            Account oldest = accounts.remove();
            oldest.cents++;
            accounts.add(oldest);
        }
    }

    static class Unmodifiable extends Shape {

        @ReplicatedState
        private List<Account> accounts = List.of();

        @Override
        protected void add(int from, int to) {
            List<Account> longer = new ArrayList<>(accounts);
            for (int id = from; id < to; id++) {
                longer.add(new Account(id));
            }
            accounts = Collections.unmodifiableList(longer);
        }

        @Override
        protected void change(int id, int other) {
            accounts.get(id).cents++;
        }
    }

    @SuppressWarnings("JdkObsolete") // The benchmark measures this class.
    static class Linked extends Shape {

        @ReplicatedState
        private final Queue<Account> accounts = new LinkedList<>();

        @Override
        protected void add(int from, int to) {
            for (int id = from; id < to; id++) {
                accounts.add(new Account(id));
            }
        }

        @Override
        protected void change(int id, int other) {
            Account oldest = accounts.remove();
            oldest.cents++;
            accounts.add(oldest);
        }
    }

    /** Its order and its hash depend on assignable fields. */
    static final class Bid implements Comparable<Bid> {
        int id;
        long cents;

        Bid(int id, long cents) {
            this.id = id;
            this.cents = cents;
        }

        @Override
        public int compareTo(Bid other) {
            return cents != other.cents ? Long.compare(cents, other.cents) : Integer.compare(id, other.id);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Bid bid && id == bid.id && cents == bid.cents;
        }

        @Override
        public int hashCode() {
            return 31 * id + Long.hashCode(cents);
        }
    }

    static class Sorted extends Shape {

        @ReplicatedState
        private final NavigableSet<Bid> bids = new TreeSet<>();

        @Override
        protected void add(int from, int to) {
            for (int id = from; id < to; id++) {
                bids.add(new Bid(id, id));
            }
        }

        @Override
        protected void change(int id, int other) {
            Bid lowest = requireNonNull(bids.pollFirst());
            lowest.cents += other;
            bids.add(lowest);
        }
    }

    static class Hashed extends Shape {

        @ReplicatedState
        private final Set<Bid> bids = new HashSet<>();

        @Override
        protected void add(int from, int to) {
            for (int id = from; id < to; id++) {
                bids.add(new Bid(id, 0));
            }
        }

        @Override
        protected void change(int id, int other) {
            bids.remove(new Bid(id, 0));
            bids.add(new Bid(id, 0));
        }
    }

    static class Priorities extends Shape {

        @ReplicatedState
        private final Queue<Bid> bids = new PriorityQueue<>();

        @Override
        protected void add(int from, int to) {
            for (int id = from; id < to; id++) {
                bids.add(new Bid(id, id));
            }
        }

        @Override
        protected void change(int id, int other) {
            Bid lowest = bids.remove();
            lowest.cents += other;
            bids.add(lowest);
        }
    }
}
