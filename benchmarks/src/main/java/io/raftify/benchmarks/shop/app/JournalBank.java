package io.raftify.benchmarks.shop.app;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.replication.journal.Journal;
import org.jspecify.annotations.Nullable;
import org.springframework.context.annotation.Import;

/** A bank that adds one entry to a journal for each transfer. */
@Import({JournalBank.Transfers.class, TransfersTable.class})
public class JournalBank extends Bank {

    public static class Transfers extends Journal<Transfer> {}

    private final Transfers transfers;

    public JournalBank(Transfers transfers) {
        this.transfers = transfers;
    }

    @Override
    protected void addToHistory(Transfer transfer, @Nullable CommandContext context) {
        transfers.add(transfer, context);
    }

    /** Adds an entry for each number, and changes no balance. */
    @ReplicatedCommand(value = "bank.fill", atomic = true)
    public void fill(long from, long to, @Nullable CommandContext context) {
        for (long number = from; number < to; number++) {
            transfers.add(new Transfer(number, number + 1, number), context);
        }
    }
}
