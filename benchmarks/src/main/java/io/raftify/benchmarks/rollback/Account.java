package io.raftify.benchmarks.rollback;

/** A mutable entity without {@code equals}. */
final class Account {

    final int id;
    long cents;

    Account(int id) {
        this.id = id;
    }
}
