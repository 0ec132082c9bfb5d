package io.raftify.docs.journals;

import static io.raftify.docs.journals.Tables.FORBIDDEN_ACCOUNT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.raftify.docs.outbox.Postgres;
import io.raftify.node.RaftNode;
import io.raftify.replication.PendingTimers;
import io.raftify.replication.journal.JdbcJournalReceiver;
import io.raftify.replication.journal.Journal.Batch;
import io.raftify.replication.journal.Journal.Entry;
import io.raftify.replication.journal.Journal.Position;
import io.raftify.test.ReplicatedBeanTest;
import io.raftify.test.TestTime;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.Bean;
import org.springframework.dao.DataIntegrityViolationException;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.function.ThrowingConsumer;

/** Runs the ledger of journals.md with PostgreSQL, on one member in this JVM whose time the test controls. */
@Tag("slow")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Starts PostgreSQL with its Unix programs")
@ReplicatedBeanTest(
        beans = {Ledger.class, Postings.class, Recovery.class, JournalPageTests.Database.class},
        properties = "ledger.url=unused")
@DirtiesContext(classMode = DirtiesContext.ClassMode.AFTER_EACH_TEST_METHOD)
class JournalPageTests {

    private static final String TASK = "postings.send";
    private static final String WARNING = "journalMismatch";
    private static final Duration IDLE_PAUSE = Duration.ofSeconds(10);
    private static final List<Amount> TRANSFER = List.of(new Amount(1, -5), new Amount(2, 5));

    private static Postgres postgres;

    /** A receiver whose {@code insert} the test can replace. */
    static class ChangingTable extends JdbcJournalReceiver<Posting> {

        volatile ThrowingConsumer<List<Entry<Posting>>> inserting = entries -> {};

        /** Spring rolls back without an exception if the outermost transaction was marked, as that of a transactional class can be. */
        volatile boolean marksOutermostTransaction;

        private final TransactionTemplate outermost;

        ChangingTable(Postings postings, PlatformTransactionManager transactions) {
            super(postings, "postings", transactions);
            outermost = new TransactionTemplate(transactions);
        }

        @Override
        public void store(Batch<Posting> batch) {
            if (marksOutermostTransaction) {
                outermost.executeWithoutResult(status -> {
                    super.store(batch);
                    status.setRollbackOnly();
                });
            } else {
                super.store(batch);
            }
        }

        @Override
        protected void insert(List<Entry<Posting>> entries) throws Exception {
            inserting.acceptWithException(entries);
        }
    }

    static class Database {

        private final DataSource dataSource = new DriverManagerDataSource(postgres.url());

        @Bean
        JdbcClient jdbc() {
            return JdbcClient.create(dataSource);
        }

        @Bean
        PlatformTransactionManager transactions() {
            return new JdbcTransactionManager(dataSource);
        }

        @Bean
        ChangingTable receiver(Postings postings, PlatformTransactionManager transactions) {
            return new ChangingTable(postings, transactions);
        }
    }

    private final Tables tables = new Tables(postgres.jdbc());

    @Autowired
    Ledger ledger;

    @Autowired
    Postings postings;

    @Autowired
    Recovery recovery;

    @Autowired
    ChangingTable receiver;

    @Autowired
    PlatformTransactionManager transactions;

    @Autowired
    JdbcClient jdbc;

    @Autowired
    PendingTimers timers;

    @Autowired
    TestTime time;

    @Autowired
    RaftNode node;

    private PostingsTable plain;

    @BeforeAll
    static void startDatabase() throws Exception {
        postgres = new Postgres();
        postgres.create();
    }

    @AfterAll
    static void deleteDatabase() throws Exception {
        if (postgres != null) {
            postgres.delete();
        }
    }

    @BeforeEach
    void createTables() throws IOException {
        tables.create();
        plain = new PostingsTable(postings, transactions, jdbc);
        receiver.inserting = plain::insert;
    }

    @Test
    void transactionThatIsMarkedForRollbackLosesNothing() {
        receiver.marksOutermostTransaction = true;

        assertNothingIsLostIf("is at 0:0 after it has stored", plain::insert);
    }

    @Test
    void innerTransactionThatIsMarkedForRollbackLosesNothing() {
        assertNothingIsLostIf("rollback-only", entries -> {
            plain.insert(entries);
            new TransactionTemplate(transactions).executeWithoutResult(status -> status.setRollbackOnly());
        });
    }

    /** PostgreSQL rolls back such a transaction, although its commit returns normally. */
    @Test
    void transactionWhoseFailedStatementIsIgnoredLosesNothing() {
        assertNothingIsLostIf("duplicate key", entries -> {
            plain.insert(entries);
            try {
                plain.insert(entries);
            } catch (DataIntegrityViolationException duplicate) {
                System.out.println("The receiver ignores: " + duplicate.getMessage());
            }
        });
    }

    @Test
    void operatorSeesTheCheckedExceptionOfAnInsert() {
        assertNothingIsLostIf("The broker is away.", entries -> {
            throw new IOException("The broker is away.");
        });
    }

    private void assertNothingIsLostIf(String error, ThrowingConsumer<List<Entry<Posting>>> inserting) {
        receiver.inserting = inserting;
        transfer(1, 2);

        assertThat(tables.rowsOf("postings")).isEmpty();
        assertThat(postings.unsent()).isEqualTo(2);
        assertThat(timers.pending(TASK, 1).get(0).lastError()).contains(error);

        receiver.marksOutermostTransaction = false;
        receiver.inserting = plain::insert;
        endBackoff();
        assertThat(tables.rowsOf("postings")).isEqualTo(TRANSFER);
        assertBooksAreEqual();
    }

    @Test
    void rejectedCommandStopsTheJournalUntilTheDatabaseCanStoreIt() {
        tables.addConstraint();
        transfer(3, FORBIDDEN_ACCOUNT);
        transfer(1, 2);
        assertThat(postings.unsent()).isEqualTo(4);
        assertThat(node.warnings().get("journalBlocked")).contains("entries 1:", " to 2:", "postings_account_check");

        tables.execute("ALTER TABLE postings DROP CONSTRAINT postings_account_check");
        endBackoff();

        assertThat(tables.rowsOf("postings")).hasSize(4);
        assertThat(node.warnings()).isEmpty();
        assertBooksAreEqual();
    }

    @Test
    void nextEntryOverwritesAManualUpdate() {
        transfer(1, 2);
        tables.execute("UPDATE balances SET cents = 1000 WHERE account = 2");

        transfer(1, 2);

        assertBooksAreEqual();
    }

    @Test
    void databaseThatIsOlderThanTheKeptEntriesIsRebuilt() throws IOException {
        transfer(3, 4);
        pass(receiver.keep().multipliedBy(2));

        tables.create();
        pass(IDLE_PAUSE);
        assertThat(node.warnings().get(WARNING)).contains("the entries up to 2 are removed");

        assertRebuildEndsTheMismatch();
    }

    @Test
    void adoptionThatFindsNoNewerEntryStillNoticesAFork() {
        transfer(3, 4);
        Position other = new Position(2, 0xabc);
        tables.execute("UPDATE raftify_journal SET last_position = '" + other + "'");
        tables.execute("UPDATE postings SET position = '" + other + "' WHERE number = 2");

        assertThatIllegalStateException()
                .isThrownBy(recovery::adoptNewerEntries)
                .withMessage("The histories differ.");

        pass(IDLE_PAUSE);
        assertThat(node.warnings()).containsKey(WARNING);
        assertRebuildEndsTheMismatch();
    }

    @Test
    void adoptionAcceptsADatabaseThatIsBehindTheJournal() {
        receiver.inserting = entries -> {
            throw new IllegalStateException("The database is down.");
        };
        transfer(1, 2);

        recovery.adoptNewerEntries();
        assertThat(postings.unsent()).isEqualTo(2);

        receiver.inserting = plain::insert;
        endBackoff();
        assertBooksAreEqual();
    }

    private void assertRebuildEndsTheMismatch() {
        recovery.rebuildDatabase();
        endBackoff();
        assertThat(node.warnings()).doesNotContainKey(WARNING);

        transfer(1, 2);
        assertThat(tables.rowsOf("postings")).isEqualTo(TRANSFER);
        assertBooksAreEqual();
    }

    private void assertBooksAreEqual() {
        assertThat(tables.balances()).isEqualTo(ledger.balances());
        assertThat(tables.position()).isEqualTo(postings.lastPosition());
        assertThat(postings.unsent()).isZero();
    }

    private void transfer(long from, long to) {
        ledger.transfer(UUID.randomUUID().toString(), from, to, 5, null);
        time.awaitTimers();
    }

    private void pass(Duration duration) {
        time.advance(duration);
        time.awaitTimers();
    }

    private void endBackoff() {
        timers.retryFailed(TASK);
        time.awaitTimers();
    }
}
