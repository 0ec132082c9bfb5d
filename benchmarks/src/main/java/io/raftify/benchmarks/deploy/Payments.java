package io.raftify.benchmarks.deploy;

import io.raftify.annotation.Deterministic;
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

    static final int COSTLY_MILLIS = 10;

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

    /** Takes {@link #COSTLY_MILLIS}. It sleeps, so that three members can be busy on a machine with fewer cores. */
    @ReplicatedCommand("accounts.pay-slowly")
    public int paySlowly(long id, int amount) {
        sleep();
        return pay(id, amount);
    }

    @Deterministic("The sleep changes neither the state nor a result")
    private static void sleep() {
        try {
            Thread.sleep(COSTLY_MILLIS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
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
