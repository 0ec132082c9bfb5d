package io.raftify.docs.journals;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.IdempotencyKey;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.annotation.ReplicatedTimer;
import io.raftify.replication.StoredMap;
import io.raftify.replication.journal.Journal.Position;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

class Ledger {

    private static final long BANK = 0;
    private static final Duration BETWEEN_FEES = Duration.ofSeconds(2);

    private final Postings postings;

    @ReplicatedState
    private boolean closed;

    @ReplicatedState
    private final StoredMap<Long, Long> balances = StoredMap.create();

    @ReplicatedCommand("ledger.transfer")
    public void transfer(@IdempotencyKey String request, long from, long to, long cents, CommandContext context) {
        post(from, -cents, context);
        post(to, cents, context);
    }

    private void post(long account, long cents, CommandContext context) {
        if (closed) {
            throw new IllegalStateException("The ledger is closed.");
        }
        long balance = balances.merge(account, cents, Long::sum);
        postings.add(new Posting(account, cents, balance), context);
    }

    @ReplicatedCommand("ledger.adopt")
    public void adopt(Position from, Position to, List<Posting> newer, CommandContext context) {
        if (postings.continueAfter(from, to, newer.size(), context)) {
            newer.forEach(posting -> balances.put(posting.account(), posting.balance()));
        }
    }

    Ledger(Postings postings) {
        this.postings = postings;
    }

    @ReplicatedCommand("ledger.set-closed")
    public void setClosed(boolean closed) {
        this.closed = closed;
    }

    @ReplicatedCommand("ledger.import")
    public void importBalance(long account, long cents) {
        balances.put(account, cents);
    }

    /** Pays one cent from the bank to each of that many accounts. */
    @ReplicatedCommand(value = "ledger.pay-out", timeout = "1m")
    public void payOut(int accounts, CommandContext context) {
        post(BANK, -accounts, context);
        for (long account = 1; account <= accounts; account++) {
            post(account, 1, context);
        }
    }

    @ReplicatedCommand("ledger.begin-fees")
    public void beginFees(long account, CommandContext context) {
        context.schedule("ledger.fee", Long.toString(account), BETWEEN_FEES);
    }

    @ReplicatedTimer("ledger.fee")
    void fee(String account, CommandContext context) {
        if (!closed) {
            post(Long.parseLong(account), -1, context);
            post(BANK, 1, context);
            context.schedule("ledger.fee", account, BETWEEN_FEES);
        }
    }

    @ReplicatedQuery
    public Map<Long, Long> balances() {
        return new TreeMap<>(balances);
    }
}
