package io.raftify.benchmarks.shop.app;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.benchmarks.harness.Sized;
import io.raftify.replication.StoredMap;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** Accounts that begin at zero, and may be overdrawn. It keeps no history. */
public class Bank implements Sized {

    public record Transfer(long from, long to, long cents) {

        /** Between two different accounts. */
        public static Transfer random(int accounts) {
            ThreadLocalRandom random = ThreadLocalRandom.current();
            int from = random.nextInt(accounts);
            return new Transfer(from, (from + random.nextInt(1, accounts)) % accounts, random.nextLong(1, 100_000));
        }
    }

    @ReplicatedState
    private final StoredMap<Long, Long> balances = StoredMap.create();

    @ReplicatedCommand(value = "bank.transfer", atomic = true)
    public void transfer(Transfer transfer, @Nullable CommandContext context) {
        balances.merge(transfer.from(), -transfer.cents(), Long::sum);
        balances.merge(transfer.to(), transfer.cents(), Long::sum);
        addToHistory(transfer, context);
    }

    protected void addToHistory(Transfer transfer, @Nullable CommandContext context) {}

    /** The sum of the balances that are above zero. */
    @ReplicatedQuery
    public long credit() {
        return balances.values().stream().mapToLong(cents -> Math.max(0, cents)).sum();
    }

    @ReplicatedQuery
    public long total() {
        return balances.values().stream().mapToLong(Long::longValue).sum();
    }

    @Override
    @ReplicatedQuery
    public int size() {
        return balances.size();
    }
}
