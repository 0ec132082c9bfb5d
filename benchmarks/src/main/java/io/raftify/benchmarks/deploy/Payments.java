package io.raftify.benchmarks.deploy;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.benchmarks.harness.Accounts;
import java.util.Objects;

/** A command whose rule differs between {@link Builds}. */
abstract class Payments extends Accounts.Stored {

    /** Returns what was charged. */
    @ReplicatedCommand("accounts.pay")
    public int pay(long id, int amount) {
        Account account = Objects.requireNonNull(map().get(id));
        int charged = amount + fee(amount);
        map().put(id, new Account(account.balance() - charged, account.owner()));
        return charged;
    }

    protected abstract int fee(int amount);
}
