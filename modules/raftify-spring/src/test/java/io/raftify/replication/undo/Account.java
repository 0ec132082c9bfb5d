package io.raftify.replication.undo;

import io.raftify.annotation.Derived;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** An entity with an identity hash, objects of its own, and caches. It refers to no other entity, so a converted value may hold it. */
@NullMarked
final class Account implements Comparable<Account> {

    static final class Posting {
        long amount;
    }

    static final Shape<Account> SHAPE = new Shape<>() {
        @Override
        public Account create(Turn turn) {
            return new Account(turn.nextId());
        }

        @Override
        public void use(Turn turn, Account account) {
            new Choice(turn)
                    .see("deposit", () -> ++account.balance)
                    .see("total", account::total)
                    .step("post", () -> account.post(turn.below(10)))
                    .step("raise the largest posting", account::raiseLargest)
                    .take();
        }

        @Override
        public void touch(Account account) {
            account.balance++;
        }

        @Override
        public boolean isKey() {
            return true;
        }
    };

    final long id;
    long balance;
    private final List<Posting> postings = new ArrayList<>();

    @Derived
    private @Nullable Long total;

    @Derived
    private @Nullable Posting largest;

    Account(long id) {
        this.id = id;
    }

    void post(long amount) {
        Posting posting = new Posting();
        posting.amount = amount;
        postings.add(posting);
        total = null;
        largest = null;
    }

    void raiseLargest() {
        largest().ifPresent(posting -> posting.amount++);
        total = null;
    }

    long total() {
        if (total == null) {
            total = postings.stream().mapToLong(posting -> posting.amount).sum();
        }
        return total;
    }

    Optional<Posting> largest() {
        if (largest == null) {
            largest = postings.stream()
                    .max(Comparator.comparingLong(posting -> posting.amount))
                    .orElse(null);
        }
        return Optional.ofNullable(largest);
    }

    @Override
    public int compareTo(Account other) {
        return Long.compare(id, other.id);
    }

    @Override
    public String toString() {
        return "account " + id;
    }
}
