package io.raftify.benchmarks.shop;

import io.raftify.benchmarks.shop.app.RandomOrders;
import java.util.concurrent.ThreadLocalRandom;

/** A load of {@link ShopBenchmark}. */
enum Job {
    SAVE("Save"),
    SAVE_IN_HEAP("Save of mutable classes in a heap map"),
    PLACE("Place"),
    PLACE_BY_FUNCTION("Place, as a stored function"),
    BESTSELLER("Bestseller"),
    BESTSELLER_BY_FUNCTION("Bestseller, as a stored function"),
    CHECKOUT("Checkout"),
    PAGE_HOT("Page of 100 hot customers"),
    PAGE_ALL("Page of all customers"),
    SALE("Sale"),
    TRANSFER("Transfer");

    private static final int HOT_CUSTOMERS = 100;

    final String label;

    Job(String label) {
        this.label = label;
    }

    boolean saves() {
        return this == SAVE || this == SAVE_IN_HEAP;
    }

    boolean places() {
        return this == PLACE || this == PLACE_BY_FUNCTION || this == CHECKOUT || hasBestseller();
    }

    boolean hasBestseller() {
        return this == BESTSELLER || this == BESTSELLER_BY_FUNCTION;
    }

    boolean reads() {
        return this == PAGE_HOT || this == PAGE_ALL;
    }

    /** The customer whose page is read next. */
    int nextReader(RandomOrders orders) {
        int customers = this == PAGE_HOT ? Math.min(HOT_CUSTOMERS, orders.size()) : orders.size();
        return ThreadLocalRandom.current().nextInt(customers);
    }
}
