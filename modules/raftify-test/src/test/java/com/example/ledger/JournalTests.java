package com.example.ledger;

import static com.example.ledger.BooksReceiver.KEEP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.tuple;

import com.example.ledger.Postings.Posting;
import io.raftify.node.OverloadedException;
import io.raftify.node.RaftNode;
import io.raftify.replication.PendingTimers;
import io.raftify.replication.journal.Journal.Entry;
import io.raftify.replication.journal.Journal.MismatchException;
import io.raftify.replication.journal.Journal.Position;
import io.raftify.test.ReplicatedBeanTest;
import io.raftify.test.TestTime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.test.annotation.DirtiesContext;

@ReplicatedBeanTest({Ledger.class, Postings.class, BooksReceiver.class})
@DirtiesContext(classMode = DirtiesContext.ClassMode.AFTER_EACH_TEST_METHOD)
class JournalTests {

    private static final String TASK = "postings.send";
    private static final String WARNING = "journalMismatch";
    private static final Duration IDLE_PAUSE = Duration.ofSeconds(10);

    /** The granularity of the times at which entries were stored is a small part of this. */
    private static final Duration MARGIN = Duration.ofMinutes(5);

    private static final Position FOREIGN = new Position(2, 0xabc);
    private static final List<Posting> TRANSFER = List.of(new Posting(1, -5), new Posting(2, 5));

    private final Books books = BooksReceiver.reset();
    private final Ledger ledger;
    private final Postings postings;
    private final PendingTimers timers;
    private final TestTime time;
    private final RaftNode node;

    @Autowired
    JournalTests(Ledger ledger, Postings postings, PendingTimers timers, TestTime time, RaftNode node) {
        this.ledger = ledger;
        this.postings = postings;
        this.timers = timers;
        this.time = time;
        this.node = node;
    }

    @Test
    void receiverGetsWholeCommandsInOrderAndNothingOfOneThatThrows() {
        ledger.transfer(1, 2, 5, null);
        assertThatIllegalArgumentException().isThrownBy(() -> ledger.transfer(1, -1, 6, null));
        ledger.transfer(2, 3, 7, null);
        time.awaitTimers();

        assertThat(books.entries())
                .extracting(entry -> entry.position().number(), Entry::value, Entry::endsCommand)
                .containsExactly(
                        tuple(1L, new Posting(1, -5), false),
                        tuple(2L, new Posting(2, 5), true),
                        tuple(3L, new Posting(2, -7), false),
                        tuple(4L, new Posting(3, 7), true));
        assertThat(postings.lastPosition()).isEqualTo(books.position());
        assertThat(postings.lastNumber()).isEqualTo(4);
        assertThat(postings.unsent()).isZero();
        assertThat(node.warnings()).isEmpty();
    }

    @Test
    @Tag("extended")
    void batchEndsOnlyBetweenCommands() {
        transfer();
        BooksReceiver.reachable = false;
        List.of(599, 599, 2_499, 1).forEach(count -> ledger.payOut(count, null));

        repair();

        assertThat(books.batches()).extracting(batch -> batch.entries().size()).containsExactly(2, 1_200, 2_500, 2);
        assertThat(timers.task(TASK).pending()).isEqualTo(1);
    }

    @Test
    @Tag("extended")
    void backlogArrivesAlthoughLargeBatchesAlwaysFail() {
        transfer();
        BooksReceiver.reachable = false;
        for (int i = 0; i < 60; i++) {
            ledger.payOut(19, null);
        }
        time.awaitTimers();
        BooksReceiver.reachable = true;
        BooksReceiver.storing = batch -> {
            if (batch.entries().size() > 300) {
                throw new IllegalStateException("The transaction has timed out.");
            }
            books.store(batch);
        };

        timers.retryFailed(TASK);
        time.awaitTimers();

        assertThat(books.entries()).hasSize(1_202);
        assertThat(node.warnings()).isEmpty();
    }

    @Test
    @Tag("extended")
    void rejectedCommandIsIsolatedAndNamedAndNothingIsSkipped() {
        transfer();
        BooksReceiver.reachable = false;
        for (int cents = 1; cents <= 100; cents++) {
            ledger.transfer(1, cents == 71 ? 13 : 2, cents, null);
        }
        time.awaitTimers();
        BooksReceiver.reachable = true;
        BooksReceiver.storing = batch -> {
            if (batch.entries().stream().anyMatch(entry -> entry.value().account() == 13)) {
                throw new IllegalStateException("A trigger refuses account 13.");
            }
            books.store(batch);
        };

        timers.retryFailed(TASK);
        time.awaitTimers();

        assertThat(books.entries()).hasSize(142);
        assertThat(postings.unsent()).isEqualTo(60);
        assertThat(node.warnings().get("journalBlocked")).contains("entries 143:", " to 144:", "A trigger refuses");

        repair();
        assertThat(books.entries()).hasSize(202);
        assertThat(books.batches().getLast().entries())
                .as("a batch after several successes")
                .hasSizeGreaterThan(2);
        assertThat(node.warnings()).isEmpty();
    }

    @Test
    @Tag("extended")
    void receiverThatReturnsWithoutStoringGetsTheEntriesAgain() {
        BooksReceiver.storing = rolledBack -> {};
        transfer();

        assertThat(postings.unsent()).isEqualTo(2);
        assertThat(timers.pending(TASK, 1).get(0).lastError()).contains("is at 0:0 after it has stored");

        repair();
        assertThat(books.postings()).isEqualTo(TRANSFER);
    }

    @Test
    @Tag("extended")
    void batchWhoseAcknowledgementIsLostIsNotStoredAgain() {
        BooksReceiver.storing = batch -> {
            books.store(batch);
            throw new IllegalStateException("The connection was lost.");
        };
        transfer();

        repair();

        assertThat(books.postings()).isEqualTo(TRANSFER);
        assertThat(postings.unsent()).isZero();
    }

    @Test
    @Tag("extended")
    void newEntriesKeepTheBackoffAndTheAgeOfAnOutage() {
        AtomicInteger attempts = new AtomicInteger();
        BooksReceiver.storing = batch -> {
            attempts.incrementAndGet();
            throw new IllegalStateException("The database is down.");
        };
        transfer();
        for (int i = 0; i < 10; i++) {
            pass(Duration.ofMinutes(5));
        }
        int before = attempts.get();

        transfer();
        ledger.payOut(2_000, null);
        time.awaitTimers();

        assertThat(attempts).hasValue(before);
        assertThat(timers.task(TASK).overdueMillis())
                .isGreaterThanOrEqualTo(Duration.ofMinutes(50).toMillis());
    }

    @Test
    @Tag("extended")
    void commandsAreRefusedWhileTooManyEntriesAreUnsent() {
        BooksReceiver.breakDown();
        for (int i = 0; i < 6; i++) {
            ledger.payOut(999, null);
        }

        assertThatExceptionOfType(OverloadedException.class)
                .isThrownBy(() -> ledger.payOut(1, null))
                .withMessageContainingAll("journal 'postings'", "5,000 unsent entries", "maxUnsent()");

        repair();
        ledger.payOut(1, null);
        time.awaitTimers();
        assertThat(books.entries()).hasSize(6_002);
    }

    @Test
    @Tag("extended")
    void operatorCannotCancelTheEffect() {
        BooksReceiver.breakDown();
        transfer();

        assertThatIllegalArgumentException()
                .isThrownBy(() -> timers.cancel(TASK, "0"))
                .withMessageContainingAll("would wait unnoticed", "raftify timers retry --task postings.send");

        repair();
        assertThat(books.postings()).isEqualTo(TRANSFER);
    }

    @Test
    @Tag("extended")
    void entriesStayForTheirTimeAfterTheyWereStored() {
        BooksReceiver.breakDown();
        ledger.payOut(2_499, null);
        pass(KEEP.multipliedBy(3));
        repair();
        pass(KEEP.dividedBy(2));
        transfer();

        pass(KEEP.dividedBy(2).minus(MARGIN));
        assertThat(postings.size()).isEqualTo(2_502);
        pass(MARGIN.multipliedBy(2));
        assertThat(postings.size()).isEqualTo(2);
        pass(KEEP.dividedBy(2));
        assertThat(postings.size()).isZero();

        transfer();
        assertThat(books.entries()).hasSize(2_504);
    }

    @Test
    @Tag("extended")
    void restoredReceiverCatchesUpWithoutTrafficAndItsEntriesAreKeptAgain() {
        transfer();
        transfer();
        List<Entry<Posting>> all = books.entries();
        pass(KEEP.minus(MARGIN));

        BooksReceiver.breakDown();
        books.restore(1);
        pass(IDLE_PAUSE);
        assertThat(postings.unsent()).isEqualTo(2);
        repair();

        assertThat(books.entries()).isEqualTo(all);
        pass(MARGIN.multipliedBy(2));
        books.restore(1);
        pass(IDLE_PAUSE);
        assertThat(books.entries()).isEqualTo(all);
    }

    @Test
    @Tag("extended")
    void receiverThatIsOlderThanTheKeptEntriesIsReportedAndCanBeRebuilt() {
        transfer();
        pass(KEEP.plus(MARGIN));

        books.restore(0);
        pass(IDLE_PAUSE);

        assertThat(node.warnings().get(WARNING)).contains("the entries up to 2 are removed");
        assertRebuildEndsTheMismatch();
    }

    @Test
    @Tag("extended")
    void otherHistoryWithTheSameNumberIsReportedAndCanBeRebuilt() {
        transfer();
        books.rebuildAt(FOREIGN);

        transfer();

        assertThat(books.entries()).isEmpty();
        assertThat(node.warnings().get(WARNING)).contains("is at 2:abc, which is not in the journal's history");
        assertRebuildEndsTheMismatch();
    }

    private void assertRebuildEndsTheMismatch() {
        books.rebuildAt(postings.lastPosition());
        repair();
        assertThat(node.warnings()).isEmpty();
        assertThat(postings.unsent()).isZero();

        transfer();
        assertThat(books.postings()).isEqualTo(TRANSFER);
    }

    @Test
    @Tag("extended")
    void adoptionContinuesTheHistoryOfTheReceiverWithoutWaitingForABackoff() {
        transfer();
        Position backup = books.position();
        Position newer = new Position(4, 0xabc);
        books.rebuildAt(newer);
        for (int i = 0; i < 10; i++) {
            pass(Duration.ofMinutes(5));
        }
        assertThat(node.warnings()).containsKey(WARNING);

        assertThat(ledger.adopt(backup, newer, TRANSFER, null)).isTrue();
        assertThat(ledger.adopt(backup, newer, TRANSFER, null)).isFalse();
        transfer();

        assertThat(books.entries())
                .extracting(entry -> entry.position().number())
                .containsExactly(5L, 6L);
        assertThat(ledger.balance(2)).isEqualTo(15);
        assertThat(node.warnings()).isEmpty();
    }

    @Test
    @Tag("extended")
    void adoptionRefusesAGap() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ledger.adopt(Position.START, new Position(3, 0xabc), TRANSFER, null))
                .withMessageContaining("2 entries do not lead from 0:0 to 3:abc");
        assertThat(postings.lastPosition()).isEqualTo(Position.START);

        assertThat(postings.continueAfter(Position.START, Position.START, 0, null))
                .isFalse();
        assertThat(postings.continueAfter(Position.START, FOREIGN, 2, null)).isTrue();
    }

    @Test
    @Tag("extended")
    void adoptionRefusesToDiscardEntriesAndDoesNotOfferTheJournalsPosition() {
        BooksReceiver.breakDown();
        transfer();
        books.rebuildAt(FOREIGN);
        Position own = postings.lastPosition();

        assertThatExceptionOfType(MismatchException.class)
                .isThrownBy(() -> ledger.adopt(FOREIGN, new Position(4, 0xdef), TRANSFER, null))
                .withMessageContaining("has adopted nothing")
                .withMessageNotContaining(Long.toHexString(own.mark()));

        assertThat(postings.lastPosition()).isEqualTo(own);
        assertThat(postings.unsent()).isEqualTo(2);
    }

    private void transfer() {
        ledger.transfer(1, 2, 5, null);
        time.awaitTimers();
    }

    private void pass(Duration duration) {
        time.advance(duration);
        time.awaitTimers();
    }

    private void repair() {
        time.awaitTimers();
        BooksReceiver.repair();
        timers.retryFailed(TASK);
        time.awaitTimers();
    }
}
