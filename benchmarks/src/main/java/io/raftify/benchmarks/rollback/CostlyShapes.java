package io.raftify.benchmarks.rollback;

import static java.util.Objects.requireNonNull;

import io.raftify.annotation.Derived;
import io.raftify.annotation.Deterministic;
import io.raftify.annotation.ReplicatedState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Shapes for which a command saves much more than it changes. */
final class CostlyShapes {

    private CostlyShapes() {}

    static class EntityScan extends Shape {

        @ReplicatedState
        private final Map<Integer, Account> accounts = new HashMap<>();

        @Override
        protected void add(int from, int to) {
            for (int id = from; id < to; id++) {
                accounts.put(id, new Account(id));
            }
        }

        @Override
        @Deterministic(value = "one entry matches", ignore = Deterministic.Kind.ORDER)
        protected void change(int id, int other) {
            for (Account account : accounts.values()) {
                if (account.id == id) {
                    account.cents++;
                }
            }
        }
    }

    record Balance(int id, long cents) {}

    static class RecordScan extends Shape {

        @ReplicatedState
        private final Map<Integer, Balance> balances = new HashMap<>();

        @Override
        protected void add(int from, int to) {
            for (int id = from; id < to; id++) {
                balances.put(id, new Balance(id, 0));
            }
        }

        @Override
        @Deterministic(value = "one entry matches", ignore = Deterministic.Kind.ORDER)
        protected void change(int id, int other) {
            long cents = 0;
            for (Balance balance : balances.values()) {
                if (balance.id() == id) {
                    cents = balance.cents();
                }
            }
            balances.put(id, new Balance(id, cents + 1));
        }
    }

    record Bank(Map<Integer, Account> accounts) {}

    static class CollectionInRecord extends Shape {

        @ReplicatedState
        private Bank bank = new Bank(new HashMap<>());

        @Override
        protected void add(int from, int to) {
            for (int id = from; id < to; id++) {
                bank.accounts().put(id, new Account(id));
            }
        }

        @Override
        protected void change(int id, int other) {
            requireNonNull(bank.accounts().get(id)).cents++;
        }
    }

    static final class Link {
        final @Nullable Link next;
        long cents;

        Link(@Nullable Link next) {
            this.next = next;
        }
    }

    static class Chain extends Shape {

        @ReplicatedState
        private Link head = new Link(null);

        @Override
        protected void add(int from, int to) {
            for (int id = from; id < to; id++) {
                head = new Link(head);
            }
        }

        @Override
        protected void change(int id, int other) {
            head.cents++;
        }
    }

    static final class Catalog {
        final Map<Integer, Account> accounts = new LinkedHashMap<>();

        @Derived
        private @Nullable List<Account> listed;

        List<Account> listed() {
            if (listed == null) {
                listed = List.copyOf(accounts.values());
            }
            return listed;
        }
    }

    static class DerivedList extends Shape {

        @ReplicatedState
        private Catalog catalog = new Catalog();

        @Override
        protected void add(int from, int to) {
            for (int id = from; id < to; id++) {
                catalog.accounts.put(id, new Account(id));
                catalog.listed = null;
            }
        }

        @Override
        protected void change(int id, int other) {
            catalog.listed().get(id).cents++;
        }
    }

    static class LongArray extends Shape {

        @ReplicatedState
        private long[] counts = new long[0];

        @Override
        protected void add(int from, int to) {
            counts = Arrays.copyOf(counts, to);
        }

        @Override
        protected void change(int id, int other) {
            counts[id]++;
        }
    }

    /** Each command sorts the list in the opposite direction. */
    static class InsertionSort extends Shape {

        @ReplicatedState
        private final List<Integer> values = new ArrayList<>();

        @Override
        protected void add(int from, int to) {
            for (int id = from; id < to; id++) {
                values.add(id);
            }
        }

        @Override
        protected void change(int id, int other) {
            int direction = values.get(0) < values.get(1) ? -1 : 1;
            for (int next = 1; next < values.size(); next++) {
                for (int at = next; at > 0 && direction * (values.get(at - 1) - values.get(at)) > 0; at--) {
                    Collections.swap(values, at - 1, at);
                }
            }
        }
    }
}
