package io.raftify.docs.journals;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchIllegalStateException;
import static org.awaitility.Awaitility.await;

import io.raftify.docs.outbox.Postgres;
import io.raftify.replication.journal.JdbcJournalReceiver;
import io.raftify.replication.journal.Journal.Batch;
import io.raftify.replication.journal.Journal.Entry;
import io.raftify.replication.journal.Journal.Position;
import jakarta.persistence.EntityManagerFactory;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.DefaultJpaDialect;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.util.function.ThrowingConsumer;

/** Calls receivers as one or two leaders would, with PostgreSQL and without a member. */
@Tag("slow")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Starts PostgreSQL with its Unix programs")
class JdbcJournalReceiverTests {

    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final List<Amount> TRANSFER = List.of(new Amount(1, -5), new Amount(2, 5));
    static final Batch<Posting> BATCH = new Batch<>(
            Position.START,
            List.of(
                    new Entry<>(new Position(1, 0xa), Instant.EPOCH, new Posting(1, -5, -5), false),
                    new Entry<>(new Position(2, 0xb), Instant.EPOCH, new Posting(2, 5, 5), true)));

    private static Postgres postgres;

    private final DataSource dataSource = new DriverManagerDataSource(postgres.url());
    private final Tables tables = new Tables(postgres.jdbc());
    private final PostingsTable table = tableOn(dataSource);
    private final ExecutorService leaders = Executors.newCachedThreadPool();
    private final CountDownLatch paused = new CountDownLatch(1);
    private final CountDownLatch resumed = new CountDownLatch(1);

    @BeforeAll
    static void startDatabase() throws Exception {
        postgres = new Postgres();
        postgres.create();
        System.out.println(
                postgres.jdbc().sql("SELECT version()").query(String.class).single());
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
    }

    @AfterEach
    void stopLeaders() {
        leaders.shutdownNow();
    }

    @Test
    void lateBatchIsRefusedBeforeItsInsert() {
        table.store(BATCH);
        AtomicInteger inserts = new AtomicInteger();

        assertThatExceptionOfType(OptimisticLockingFailureException.class)
                .isThrownBy(() -> receiver(dataSource, PATIENCE, entries -> inserts.incrementAndGet())
                        .store(BATCH))
                .withMessageContaining("is no longer 0:0");

        assertThat(inserts).hasValue(0);
        assertStoredOnce();
    }

    @Test
    void secondLeaderWaitsForTheFirstAndThenInsertsNothing() throws Exception {
        Future<?> first = pauseInsideTransaction(dataSource, Duration.ofMinutes(1));
        AtomicInteger inserts = new AtomicInteger();
        Future<?> second = leaders.submit(() -> receiver(dataSource, PATIENCE, entries -> inserts.incrementAndGet())
                .store(BATCH));
        await().atMost(PATIENCE).until(this::someoneWaitsForALock);

        resumed.countDown();

        finish(first);
        assertThatException()
                .isThrownBy(() -> finish(second))
                .withCauseInstanceOf(OptimisticLockingFailureException.class);
        assertThat(inserts).hasValue(0);
        assertStoredOnce();
    }

    @Test
    void serverFreesTheRowThatAPausedLeaderHolds() throws Exception {
        assertSuccessorOvertakesPausedLeader(dataSource);
    }

    @Test
    void serverFreesTheRowEvenIfTheSessionHasALongerLimit() throws Exception {
        assertSuccessorOvertakesPausedLeader(
                new DriverManagerDataSource(postgres.url() + "&options=-c%20" + settingOfLimit() + "=1h"));
    }

    private void assertSuccessorOvertakesPausedLeader(DataSource ofPausedLeader) throws Exception {
        Future<?> former = pauseInsideTransaction(ofPausedLeader, Duration.ofSeconds(3));

        finish(leaders.submit(() -> table.store(BATCH)));

        resumed.countDown();
        assertThatException().isThrownBy(() -> finish(former));
        assertStoredOnce();
    }

    @Test
    void limitDoesNotStayOnAPooledConnection() {
        try (var connection = new SingleConnectionDataSource(postgres.url(), true)) {
            tableOn(connection).store(BATCH);

            assertThat(JdbcClient.create(connection)
                            .sql("SHOW " + settingOfLimit())
                            .query(String.class)
                            .single())
                    .isEqualTo("0");
        }
    }

    @Test
    void checkedExceptionRollsBackTheRowsAndThePosition() {
        IOException failure = new IOException("The disk is full.");
        JdbcJournalReceiver<Posting> failing = receiver(dataSource, PATIENCE, entries -> {
            table.insert(entries);
            throw failure;
        });

        assertThatException()
                .isThrownBy(() -> failing.store(BATCH))
                .havingRootCause()
                .isSameAs(failure);

        assertNothingStored();
    }

    @Test
    void errorForAMissingTableGivesTheStatementsThatCreateIt() {
        tables.execute("DROP TABLE raftify_journal");

        assertAdviceWorks("Cannot read the table raftify_journal");
    }

    @Test
    void errorForAMissingRowGivesTheStatementThatInsertsIt() {
        tables.execute("DELETE FROM raftify_journal");

        assertAdviceWorks("needs one row named 'postings', but has 0");
    }

    private void assertAdviceWorks(String event) {
        IllegalStateException error = catchIllegalStateException(table::position);
        assertThat(error).hasMessageContaining(event);

        tables.execute(String.valueOf(error.getMessage()).replaceFirst(".* run: ", ""));

        assertNothingStored();
        table.store(BATCH);
        assertStoredOnce();
    }

    @Test
    void jpaStoresThePositionOnlyTogetherWithItsEntities() {
        try (EntityManagerFactory entityManagers = JpaPostingsTable.entityManagers(dataSource)) {
            JpaTransactionManager withoutDialect = new JpaTransactionManager(entityManagers);
            withoutDialect.setJpaDialect(new DefaultJpaDialect());
            assertThatException().isThrownBy(() -> new JpaPostingsTable(new Postings(), withoutDialect).store(BATCH));
            assertNothingStored();

            JpaPostingsTable jpa = new JpaPostingsTable(new Postings(), new JpaTransactionManager(entityManagers));
            // Hibernate inserts only during the commit.
            tables.execute("ALTER TABLE postings ADD CONSTRAINT refuses CHECK (account <> 2)");
            assertThatException().isThrownBy(() -> jpa.store(BATCH)).withMessageContaining("refuses");
            assertNothingStored();

            tables.execute("ALTER TABLE postings DROP CONSTRAINT refuses");
            jpa.store(BATCH);
            assertStoredOnce();
        }
    }

    /** Returns when a leader has moved the position, and has not inserted yet. */
    private Future<?> pauseInsideTransaction(DataSource source, Duration timeout) {
        JdbcJournalReceiver<Posting> receiver = receiver(source, timeout, entries -> {
            paused.countDown();
            resumed.await();
            tableOn(source).insert(entries);
        });
        Future<?> storing = leaders.submit(() -> receiver.store(BATCH));
        await().atMost(PATIENCE).until(() -> paused.getCount() == 0);
        return storing;
    }

    private boolean someoneWaitsForALock() {
        return tables.jdbc()
                .sql("SELECT count(*) > 0 FROM pg_locks WHERE NOT granted")
                .query(Boolean.class)
                .single();
    }

    private String settingOfLimit() {
        int version = tables.jdbc()
                .sql("SHOW server_version_num")
                .query(Integer.class)
                .single();
        return version >= 170_000 ? "transaction_timeout" : "idle_in_transaction_session_timeout";
    }

    private static void finish(Future<?> leader) throws Exception {
        leader.get(1, TimeUnit.MINUTES);
    }

    private void assertStoredOnce() {
        assertThat(table.position()).isEqualTo(BATCH.to());
        assertThat(tables.rowsOf("postings")).isEqualTo(TRANSFER);
        assertThat(tables.balances()).containsEntry(1L, -5L).containsEntry(2L, 5L);
    }

    private void assertNothingStored() {
        assertThat(table.position()).isEqualTo(Position.START);
        assertThat(tables.rowsOf("postings")).isEmpty();
        assertThat(tables.balances()).isEmpty();
    }

    private static PostingsTable tableOn(DataSource source) {
        return new PostingsTable(new Postings(), new JdbcTransactionManager(source), JdbcClient.create(source));
    }

    private static JdbcJournalReceiver<Posting> receiver(
            DataSource source, Duration timeout, ThrowingConsumer<List<Entry<Posting>>> inserting) {
        return new JdbcJournalReceiver<>(new Postings(), "postings", new JdbcTransactionManager(source)) {
            @Override
            protected void insert(List<Entry<Posting>> entries) throws Exception {
                inserting.acceptWithException(entries);
            }

            @Override
            public Duration timeout() {
                return timeout;
            }
        };
    }
}
