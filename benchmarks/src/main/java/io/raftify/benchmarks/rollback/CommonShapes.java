package io.raftify.benchmarks.rollback;

import static java.util.Objects.requireNonNull;

import io.raftify.annotation.ReplicatedState;
import io.raftify.replication.StoredMap;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The shapes whose cost must not depend on the number of entries. */
final class CommonShapes {

    private CommonShapes() {}

    static class Counters extends Shape {

        @ReplicatedState
        private final Map<String, Integer> stock = new HashMap<>();

        @Override
        protected void add(int from, int to) {
            for (int id = from; id < to; id++) {
                stock.put("sku-" + id, 0);
            }
        }

        @Override
        protected void change(int id, int other) {
            stock.merge("sku-" + id, 1, Integer::sum);
        }
    }

    static class Transfer extends Shape {

        @ReplicatedState
        private final Map<Integer, Account> accounts = new HashMap<>();

        @Override
        protected void add(int from, int to) {
            for (int id = from; id < to; id++) {
                accounts.put(id, new Account(id));
            }
        }

        @Override
        protected void change(int id, int other) {
            requireNonNull(accounts.get(id)).cents -= 5;
            requireNonNull(accounts.get(other)).cents += 5;
        }
    }

    record Payment(int from, int to) {}

    static class GrowingList extends Shape {

        @ReplicatedState
        private final List<Payment> payments = new ArrayList<>();

        @Override
        protected void add(int from, int to) {
            for (int id = from; id < to; id++) {
                payments.add(new Payment(id, id));
            }
        }

        @Override
        protected void change(int id, int other) {
            payments.add(new Payment(id, other));
        }
    }

    /** Each inner map has 100 entries. */
    static class NestedMaps extends Shape {

        @ReplicatedState
        private final Map<Integer, Map<Integer, Long>> stock = new HashMap<>();

        @Override
        protected void add(int from, int to) {
            for (int id = from; id < to; id++) {
                change(id, id);
            }
        }

        @Override
        protected void change(int id, int other) {
            stock.computeIfAbsent(id / 100, store -> new HashMap<>()).merge(id, 1L, Long::sum);
        }
    }

    static final class Customer {
        final List<Order> orders = new ArrayList<>();
        long total;
    }

    static final class Order {
        final Customer customer;
        long cents;

        Order(Customer customer) {
            this.customer = customer;
        }
    }

    /** Each customer has ten orders, which refer to it. */
    static class Graph extends Shape {

        @ReplicatedState
        private final Map<Integer, Customer> customers = new HashMap<>();

        @Override
        protected void add(int from, int to) {
            for (int id = from; id < to; id++) {
                Customer customer = customers.computeIfAbsent(id / 10, key -> new Customer());
                customer.orders.add(new Order(customer));
            }
        }

        @Override
        protected void change(int id, int other) {
            Order order = requireNonNull(customers.get(id / 10)).orders.get(id % 10);
            order.cents += 5;
            order.customer.total += 5;
        }
    }

    static class StoredAndHeap extends Shape {

        @ReplicatedState
        private final StoredMap<Integer, Long> balances = StoredMap.create();

        @ReplicatedState
        @SuppressWarnings("UnusedVariable") // The benchmark measures only its write.
        private long deposits;

        @Override
        protected void add(int from, int to) {
            for (int id = from; id < to; id++) {
                balances.put(id, 0L);
            }
        }

        @Override
        protected void change(int id, int other) {
            balances.merge(id, 5L, Long::sum);
            deposits++;
        }
    }
}
