package io.raftify.docs.moving;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.docs.moving.Posting.Kind;
import io.raftify.node.RaftNode;
import io.raftify.replication.journal.Journal;
import io.raftify.replication.journal.Journal.Batch;
import io.raftify.replication.journal.Journal.Position;
import io.raftify.replication.journal.JournalReceiver;
import io.raftify.test.ReplicatedBeanTest;
import io.raftify.test.TestTime;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;

/** A cluster was lost in the middle of an interest run. The restored one adopts that half, and the run is due again. */
@Tag("extended")
@ReplicatedBeanTest(
        beans = {Payments.class, Postings.class, AdoptedRunTests.Database.class},
        properties = "payments.interest-cron=0 0 0 1 1 *")
class AdoptedRunTests {

    private static final long SAVINGS = 3 * Payments.CENTS_PER_INTEREST;

    static class Database implements JournalReceiver<Change> {

        private final Postings postings;
        private volatile Position position = Position.START;

        Database(Postings postings) {
            this.postings = postings;
        }

        @Override
        public Journal<Change> journal() {
            return postings;
        }

        @Override
        public Position position() {
            return position;
        }

        @Override
        public void store(Batch<Change> batch) {
            position = batch.to();
        }

        void setPosition(Position position) {
            this.position = position;
        }
    }

    @Autowired
    Payments payments;

    @Autowired
    Database database;

    @Autowired
    TestTime time;

    @Autowired
    RaftNode node;

    @Test
    void eachAccountGetsTheInterestOnceAndTheNextRunPaysAgain() {
        payments.replaceBalances(0, 2, Map.of(1L, SAVINGS, 2L, SAVINGS));
        payments.open(0, Instant.EPOCH, null);
        time.awaitTimers();
        Instant run = nextNewYear();
        Position stored = new Position(2, 0xabc);
        database.setPosition(stored);

        payments.adopt(
                Position.START,
                stored,
                List.of(
                        new Posting(Kind.INTEREST, 1, 3, 0, "", run),
                        new Posting(Kind.INTEREST, Payments.BANK, -3, 0, "", run)),
                null);
        passTo(run);
        assertThat(payments.balances(0, 2)).isEqualTo(Map.of(1L, SAVINGS + 3, 2L, SAVINGS + 3));

        passTo(nextNewYear());
        assertThat(payments.balances(0, 2)).isEqualTo(Map.of(1L, SAVINGS + 6, 2L, SAVINGS + 6));
    }

    private Instant nextNewYear() {
        return node.clusterTime()
                .atZone(ZoneOffset.UTC)
                .toLocalDate()
                .withDayOfYear(1)
                .plusYears(1)
                .atStartOfDay(ZoneOffset.UTC)
                .toInstant();
    }

    private void passTo(Instant run) {
        time.advance(Duration.between(node.clusterTime(), run).plusMinutes(1));
        time.awaitTimers();
    }
}
