package io.raftify.benchmarks.stored;

import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.replication.StoredMap;
import java.util.Map;

/** Accounts in a stored map, for members and clients. On a client, only commands and queries may use the state. */
class ServedAccounts extends Accounts {

    @ReplicatedState
    private final StoredMap<Long, Account> accounts = StoredMap.create();

    @Override
    @ReplicatedQuery
    public Map<Long, Account> map() {
        return accounts;
    }
}
