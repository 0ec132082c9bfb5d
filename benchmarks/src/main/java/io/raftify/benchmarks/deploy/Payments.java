package io.raftify.benchmarks.deploy;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.benchmarks.harness.Accounts;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.springframework.context.annotation.Import;

/** Commands whose rule differs between {@link Builds}. */
@Import(SlowSnapshots.class)
abstract class Payments extends Accounts.Stored {

    /** Empty, except beside a {@link Canary}. */
    @ReplicatedState
    private final Map<Long, Long> points = new HashMap<>();

    /** Returns what was charged. */
    @ReplicatedCommand("accounts.pay")
    public int pay(long id, int amount) {
        Account account = Objects.requireNonNull(map().get(id));
        int charged = amount + fee(amount);
        map().put(id, new Account(account.balance() - charged, account.owner()));
        return charged;
    }

    /** Replaces all points by that many entries. */
    @ReplicatedCommand("accounts.reset-points")
    public void resetPoints(int entries) {
        points.clear();
        for (long id = 0; id < entries; id++) {
            points.put(id, 0L);
        }
    }

    /** Returns the new total. */
    @ReplicatedCommand("accounts.reward")
    public long reward(long id, int amount) {
        return points.merge(id, (long) amount + fee(amount), Long::sum);
    }

    @ReplicatedQuery
    public long points(long id) {
        return Objects.requireNonNull(points.get(id));
    }

    protected abstract int fee(int amount);
}
