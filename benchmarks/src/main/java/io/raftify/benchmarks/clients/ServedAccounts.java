package io.raftify.benchmarks.clients;

import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.benchmarks.harness.Accounts;
import io.raftify.replication.StoredMap;
import java.util.HashMap;
import java.util.Map;
import org.springframework.stereotype.Component;

/** Accounts for members and clients. On a client, only commands and queries may use the state. */
final class ServedAccounts {

    static final String NAME = "servedAccounts";

    private ServedAccounts() {}

    @Component(NAME)
    static class Stored extends Accounts {

        @ReplicatedState
        private final StoredMap<Long, Account> accounts = StoredMap.create();

        @Override
        @ReplicatedQuery
        public Map<Long, Account> map() {
            return accounts;
        }
    }

    @Component(NAME)
    static class InHeap extends Accounts {

        @ReplicatedState
        private final Map<Long, Account> accounts = new HashMap<>();

        @Override
        @ReplicatedQuery
        public Map<Long, Account> map() {
            return accounts;
        }
    }
}
