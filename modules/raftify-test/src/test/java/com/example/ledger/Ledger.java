package com.example.ledger;

import com.example.ledger.Postings.Posting;
import io.raftify.annotation.CommandContext;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.replication.StoredMap;
import io.raftify.replication.journal.Journal.Position;
import java.util.List;
import org.jspecify.annotations.Nullable;

class Ledger {

    private final Postings postings;

    @ReplicatedState
    private final StoredMap<Long, Long> balances = StoredMap.create();

    Ledger(Postings postings) {
        this.postings = postings;
    }

    /** Fails halfway if the target is negative. */
    @ReplicatedCommand(value = "ledger.transfer", atomic = true)
    public void transfer(long from, long to, long cents, @Nullable CommandContext context) {
        post(new Posting(from, -cents), context);
        if (to < 0) {
            throw new IllegalArgumentException("There is no account " + to + ".");
        }
        post(new Posting(to, cents), context);
    }

    /** Pays one cent from account 0 to account 1 that many times, with one entry more than that. */
    @ReplicatedCommand(value = "ledger.pay-out", atomic = true, timeout = "30s")
    public void payOut(int count, @Nullable CommandContext context) {
        post(new Posting(0, -count), context);
        for (int i = 0; i < count; i++) {
            postings.add(new Posting(1, 1), context);
        }
        balances.merge(1L, (long) count, Long::sum);
    }

    @ReplicatedCommand(value = "ledger.adopt", atomic = true)
    public boolean adopt(Position from, Position to, List<Posting> adopted, @Nullable CommandContext context) {
        if (!postings.continueAfter(from, to, adopted.size(), context)) {
            return false;
        }
        adopted.forEach(posting -> balances.merge(posting.account(), posting.cents(), Long::sum));
        return true;
    }

    private void post(Posting posting, @Nullable CommandContext context) {
        balances.merge(posting.account(), posting.cents(), Long::sum);
        postings.add(posting, context);
    }

    @ReplicatedQuery
    public long balance(long account) {
        return balances.getOrDefault(account, 0L);
    }
}
