package io.raftify.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.coordination.LockTable.Change;
import io.raftify.coordination.LockTable.Ticket;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class LockTableTests {

    private final Map<String, Long> notified = new HashMap<>();
    private final LockTable table = new LockTable(notified::put);
    private long index;

    @Test
    void expiryOfAnEarlierRenewalIsIgnored() {
        enqueue("holder", "lock");
        Change staleExpiry = Change.expire(List.of("holder"), index);
        apply(Change.renew(List.of("holder"), 0));
        apply(staleExpiry);
        assertThat(table.tickets()).hasSize(1);

        apply(Change.expire(List.of("holder"), index));
        assertThat(apply(Change.renew(List.of("holder"), 0))).isEqualTo(LockTable.ABSENT);
        assertThat(table.holders()).isEmpty();
    }

    @Test
    void lockSkipsWaitersThatExpireWithTheHolder() {
        long first = enqueue("holder", "lock");
        enqueue("dead", "lock");
        enqueue("next", "lock");
        enqueue("last", "lock");
        apply(Change.expire(List.of("holder", "dead"), index));
        long token = table.holders().get(0).ticket().token();
        assertThat(token).isGreaterThan(first);
        assertThat(notified).isEqualTo(Map.of("holder", LockTable.ABSENT, "dead", LockTable.ABSENT, "next", token));

        apply(Change.release(List.of("holder", "last")));
        assertThat(apply(Change.renew(List.of("next"), 0))).isEqualTo(token);
    }

    @Test
    @Tag("slow")
    void tokensGrowAfterABusyTableWasDeleted() {
        long last = 0;
        while (index < 2_100_000) {
            last = enqueue("holder", "lock");
            apply(Change.release(List.of("holder")));
        }
        LockTable addedAgain = new LockTable(notified::put);
        FixedContext nextTerm = new FixedContext(++index, 2, Instant.EPOCH, "n1");
        assertThat(addedAgain
                        .apply(Change.acquire("next", "lock", 1_000, false), nextTerm)
                        .statuses()
                        .get(0))
                .isGreaterThan(last);
    }

    @Test
    void renewalNeverShortensALease() {
        enqueue("holder", "lock");
        apply(Change.renew(List.of("holder"), 9_000));
        apply(Change.renew(List.of("holder"), 2_000));
        assertThat(table.tickets()).extracting(Ticket::ttlMillis).containsExactly(9_000L);
    }

    @Test
    void fullTableStillRenewsAndReleases() {
        for (int i = 0; i < LockTable.MAX_TICKETS; i++) {
            assertThat(enqueue("owner" + i, "lock" + i)).isPositive();
        }
        assertThat(enqueue("extra", "other")).isEqualTo(LockTable.TABLE_FULL);
        assertThat(apply(Change.renew(List.of("owner0"), 0))).isPositive();
        apply(Change.release(List.of("owner0")));
        assertThat(enqueue("extra", "other")).isPositive();
    }

    @Test
    void lateRenewalDoesNotReviveAClaim() {
        Claim claim = new Claim("owner", "lock", 0);
        claim.renewed(System.nanoTime(), 60_000, 1);
        assertThat(claim.alive()).isFalse();
    }

    private long enqueue(String owner, String name) {
        return apply(Change.acquire(owner, name, 1_000, true));
    }

    private long apply(Change change) {
        return table.apply(change, new FixedContext(++index, 1, Instant.EPOCH, "n1"))
                .statuses()
                .get(0);
    }
}
