package io.raftify.benchmarks.harness;

import io.raftify.annotation.IdempotencyKey;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.replication.StoredMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;

/** The same commands on either kind of map. */
public abstract class Accounts implements Sized {

    /** About 100 bytes when serialized. */
    public record Account(long balance, String owner) {

        private static final String PADDING = "x".repeat(72);

        public static Account of(long id) {
            return new Account(id, PADDING + id);
        }

        /** A stored map skips a write of the value that it already has. */
        public static Account changed(long id) {
            return new Account(ThreadLocalRandom.current().nextInt(), PADDING + id);
        }
    }

    @ReplicatedState
    private long keyedCalls;

    protected abstract Map<Long, Account> map();

    @ReplicatedCommand("accounts.fill")
    public void fill(long from, long to) {
        for (long id = from; id < to; id++) {
            map().put(id, Account.of(id));
        }
    }

    @ReplicatedCommand("accounts.put")
    public void put(long id, Account account) {
        map().put(id, account);
    }

    @ReplicatedCommand("accounts.deposit")
    public long deposit(long id) {
        Account account = Objects.requireNonNull(map().get(id));
        map().put(id, new Account(account.balance() + 1, account.owner()));
        return account.balance() + 1;
    }

    /** Returns how many of these commands have been applied. */
    @ReplicatedCommand("accounts.keyed")
    public CompletableFuture<Long> keyed(@IdempotencyKey UUID key) {
        keyedCalls++;
        return CompletableFuture.completedFuture(keyedCalls);
    }

    @ReplicatedQuery
    public long balance(long id) {
        Account account = map().get(id);
        return account == null ? -1 : account.balance();
    }

    @Override
    @ReplicatedQuery
    public int size() {
        return map().size();
    }

    public static class InHeap extends Accounts {

        @ReplicatedState
        private final Map<Long, Account> accounts = new HashMap<>();

        @Override
        protected Map<Long, Account> map() {
            return accounts;
        }
    }

    public static class Stored extends Accounts {

        @ReplicatedState
        private final StoredMap<Long, Account> accounts = StoredMap.create();

        @Override
        protected Map<Long, Account> map() {
            return accounts;
        }
    }
}
