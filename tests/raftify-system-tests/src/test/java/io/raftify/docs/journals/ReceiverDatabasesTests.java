package io.raftify.docs.journals;

import static io.raftify.docs.journals.JdbcJournalReceiverTests.BATCH;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.zaxxer.hikari.HikariDataSource;
import io.raftify.docs.outbox.Postgres;
import io.raftify.replication.journal.JdbcJournalReceiver;
import io.raftify.replication.journal.Journal.Batch;
import io.raftify.replication.journal.Journal.Entry;
import io.raftify.replication.journal.Journal.MismatchException;
import io.raftify.replication.journal.Journal.Position;
import jakarta.persistence.EntityManagerFactory;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.dao.PessimisticLockingFailureException;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.function.ThrowingConsumer;

/** Calls a receiver as a leader would, on each database and with each kind of transaction manager. */
@Tag("slow")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Starts the servers with their Unix programs")
@ParameterizedClass
@CsvSource({
    "POSTGRESQL, false",
    "POSTGRESQL, true",
    "MARIADB, false",
    "MARIADB, true",
    "H2, false",
    "H2, true",
    "PGBOUNCER, false"
})
class ReceiverDatabasesTests {

    enum Database {
        POSTGRESQL,
        PGBOUNCER,
        MARIADB,
        H2
    }

    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final Pattern UPDATE = Pattern.compile("UPDATE [^;]+;");
    private static final Batch<Posting> NEXT = new Batch<>(
            BATCH.to(), List.of(new Entry<>(new Position(3, -1), Instant.EPOCH, new Posting(3, 1, 1), true)));

    private static final Map<Database, String> urls = new EnumMap<>(Database.class);
    private static final Deque<AutoCloseable> servers = new ArrayDeque<>();

    @TempDir
    static Path directory;

    private final Database database;
    private final boolean jpa;
    private final HikariDataSource pool = new HikariDataSource();
    private final JdbcClient jdbc = JdbcClient.create(pool);
    private EntityManagerFactory entityManagers;
    private PlatformTransactionManager transactions;

    ReceiverDatabasesTests(Database database, boolean jpa) {
        this.database = database;
        this.jpa = jpa;
    }

    private static String start(Database database) throws Exception {
        if (database == Database.H2) {
            return "jdbc:h2:mem:journal;DB_CLOSE_DELAY=-1";
        }
        if (database == Database.MARIADB) {
            MariaDb server = new MariaDb(directory);
            servers.push(server);
            return server.url();
        }
        Postgres postgres = new Postgres();
        servers.push(postgres::delete);
        postgres.create();
        if (database == Database.POSTGRESQL) {
            return postgres.url();
        }
        PgBouncer bouncer = new PgBouncer(postgres, directory);
        servers.push(bouncer);
        return bouncer.url();
    }

    @AfterAll
    static void stopServers() throws Exception {
        urls.clear();
        while (!servers.isEmpty()) {
            servers.pop().close();
        }
    }

    @BeforeEach
    void createTables() throws Exception {
        if (!urls.containsKey(database)) {
            urls.put(database, start(database));
        }
        pool.setJdbcUrl(urls.get(database));
        pool.setMaximumPoolSize(4);
        List.of("raftify_journal", "postings", "balances", "other")
                .forEach(table -> execute("DROP TABLE IF EXISTS " + table));
        execute("CREATE TABLE raftify_journal (name VARCHAR(200) PRIMARY KEY, last_position VARCHAR(40) NOT NULL)");
        execute("INSERT INTO raftify_journal VALUES ('postings', '0:0')");
        execute("CREATE TABLE balances (account bigint PRIMARY KEY, cents bigint)");
        execute(
                "CREATE TABLE postings (number bigint, position varchar(40), account bigint, cents bigint, balance bigint)");
        entityManagers = JpaPostingsTable.entityManagers(pool);
        transactions = jpa ? new JpaTransactionManager(entityManagers) : new JdbcTransactionManager(pool);
    }

    @AfterEach
    void closePool() {
        if (entityManagers != null) {
            entityManagers.close();
        }
        pool.close();
    }

    @Test
    void batchIsStoredOnceAndALateOneIsRefused() {
        JdbcJournalReceiver<Posting> receiver = transactions instanceof JpaTransactionManager manager
                ? new JpaPostingsTable(new Postings(), manager)
                : new Receiver(this::write);

        receiver.store(BATCH);
        receiver.store(NEXT);

        assertThatExceptionOfType(OptimisticLockingFailureException.class).isThrownBy(() -> receiver.store(BATCH));
        assertThat(receiver.position()).isEqualTo(NEXT.to());
        assertThat(numbers()).containsExactly(1L, 2L, 3L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void failureAfterAStatementThatCommitsLosesNothing(boolean rowsArePresent) {
        new Receiver(this::write).store(BATCH);
        Receiver failing = new Receiver(entries -> {
            if (rowsArePresent) {
                write(entries);
            }
            execute("CREATE TABLE IF NOT EXISTS other (id bigint)");
            throw new IllegalStateException("The connection is lost.");
        });
        assertThatException().isThrownBy(() -> failing.store(NEXT));

        Receiver successor = new Receiver(this::write);
        if (database == Database.MARIADB || database == Database.H2) {
            String explanation = String.valueOf(catchThrowableOfType(MismatchException.class, successor::position)
                    .getMessage());
            assertThat(explanation).contains("the entries 3 to 3");
            assertThatException().isThrownBy(() -> successor.store(NEXT));
            List<String> updates = UPDATE.matcher(explanation)
                    .results()
                    .map(MatchResult::group)
                    .toList();
            execute(updates.get(rowsArePresent ? 0 : 1));
        }
        if (successor.position().equals(NEXT.from())) {
            successor.store(NEXT);
        }

        assertThat(successor.position()).isEqualTo(NEXT.to());
        assertThat(numbers()).containsExactly(1L, 2L, 3L);
    }

    @Test
    void statementThatCommitsDoesNoHarmToABatchThatSucceeds() {
        Receiver receiver = new Receiver(entries -> {
            execute("CREATE TABLE IF NOT EXISTS other (id bigint)");
            write(entries);
        });

        receiver.store(BATCH);

        assertThat(receiver.position()).isEqualTo(BATCH.to());
        assertThat(numbers()).containsExactly(1L, 2L);
    }

    @Test
    void insertThatContinuesAfterARollbackStoresNothing() {
        assertIsStoredOnlyByTheRetry(new Receiver(entries -> {
            DataSourceUtils.getConnection(pool).rollback();
            write(entries);
        }));
    }

    @Test
    void insertThatRetriesAfterADeadlockStoresNothing() {
        assumeTrue(database == Database.MARIADB, "The test relies on how MariaDB chooses the loser of a deadlock");

        assertIsStoredOnlyByTheRetry(new Receiver(entries -> {
            loseADeadlock();
            write(entries);
        }));
    }

    @Test
    void insertThatRetriesAfterADeadlockAndThenCommitsStopsTheJournal() {
        assumeTrue(database == Database.MARIADB, "The test relies on how MariaDB chooses the loser of a deadlock");
        Receiver receiver = new Receiver(entries -> {
            loseADeadlock();
            write(entries.subList(0, 1));
            execute("CREATE TABLE IF NOT EXISTS other (id bigint)");
            write(entries.subList(1, 2));
        });

        assertThatException()
                .isThrownBy(() -> receiver.store(BATCH))
                .withMessageContaining("rolled back during insert()");

        assertThatExceptionOfType(MismatchException.class)
                .isThrownBy(receiver::position)
                .withMessageContaining("the entries 1 to 2");
        assertThat(numbers()).hasSize(1);
    }

    @Test
    void insertThatCommitsAndContinuesAfterADeadlockStopsTheJournal() {
        assumeTrue(database == Database.MARIADB, "The test relies on how MariaDB chooses the loser of a deadlock");
        Receiver receiver = new Receiver(entries -> {
            execute("CREATE TABLE IF NOT EXISTS other (id bigint)");
            write(entries.subList(0, 1));
            loseADeadlock();
            write(entries.subList(1, 2));
        });

        assertThatException()
                .isThrownBy(() -> receiver.store(BATCH))
                .withMessageContaining("rolled back during insert()");

        assertThatExceptionOfType(MismatchException.class)
                .isThrownBy(receiver::position)
                .withMessageContaining("the entries 1 to 2");
        assertThat(numbers()).isEmpty();
    }

    @Test
    void insertMayContinueAfterADuplicateKey() {
        assumeTrue(database == Database.MARIADB, "Only there are the server's rollbacks counted");
        execute("INSERT INTO balances VALUES (1, 0)");
        Receiver receiver = new Receiver(entries -> {
            assertThatExceptionOfType(DuplicateKeyException.class)
                    .isThrownBy(() -> execute("INSERT INTO balances VALUES (1, 0)"));
            write(entries);
        });

        receiver.store(BATCH);

        assertThat(receiver.position()).isEqualTo(BATCH.to());
        assertThat(numbers()).containsExactly(1L, 2L);
    }

    /** The server's count cannot tell this from a deadlock. */
    @Test
    void insertThatCommitsAndContinuesAfterADuplicateKeyIsToldToRemoveTheCommit() {
        assumeTrue(database == Database.MARIADB, "Only there are the server's rollbacks counted");
        execute("INSERT INTO balances VALUES (1, 0)");
        Receiver receiver = new Receiver(entries -> {
            execute("CREATE TABLE IF NOT EXISTS other (id bigint)");
            assertThatExceptionOfType(DuplicateKeyException.class)
                    .isThrownBy(() -> execute("INSERT INTO balances VALUES (1, 0)"));
            write(entries);
        });

        assertThatException().isThrownBy(() -> receiver.store(BATCH)).withMessageContaining("CREATE TABLE");

        assertThatExceptionOfType(MismatchException.class).isThrownBy(receiver::position);
        assertThat(numbers()).isEmpty();
    }

    /** Lets the server roll back the current transaction. */
    private void loseADeadlock() throws Exception {
        try (Connection connection = pool.getConnection()) {
            JdbcClient rival = JdbcClient.create(new SingleConnectionDataSource(connection, true));
            rival.sql("INSERT INTO balances SELECT seq, 0 FROM seq_1_to_100").update();
            connection.setAutoCommit(false);
            // The server ends the transaction that has written less.
            rival.sql("UPDATE balances SET cents = 1 WHERE account > 10").update();
            execute("UPDATE balances SET cents = 2 WHERE account = 1");
            CompletableFuture<Integer> blocked = CompletableFuture.supplyAsync(() ->
                    rival.sql("UPDATE balances SET cents = 1 WHERE account = 1").update());

            assertThatExceptionOfType(PessimisticLockingFailureException.class)
                    .isThrownBy(() -> execute("UPDATE balances SET cents = 2 WHERE account = 50"));

            blocked.get(1, TimeUnit.MINUTES);
            connection.rollback();
        }
    }

    private void assertIsStoredOnlyByTheRetry(Receiver receiver) {
        assertThatException()
                .isThrownBy(() -> receiver.store(BATCH))
                .withMessageContaining("rolled back during insert()");
        assertThat(receiver.position()).isEqualTo(Position.START);

        new Receiver(this::write).store(BATCH);

        assertThat(numbers()).containsExactly(1L, 2L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void writeThroughAnotherDataSourceIsNotRepeated(boolean inOwnTransaction) {
        DataSource other = new DriverManagerDataSource(pool.getJdbcUrl());
        Receiver receiver = new Receiver(entries -> {
            if (inOwnTransaction) {
                new TransactionTemplate(new JdbcTransactionManager(other))
                        .executeWithoutResult(status -> write(JdbcClient.create(other), entries));
            } else {
                write(JdbcClient.create(other), entries);
            }
            throw new IllegalStateException("The connection is lost.");
        });

        assertThatException().isThrownBy(() -> receiver.store(BATCH)).withMessageContaining("is lost");
        assertThatException().isThrownBy(() -> receiver.store(BATCH)).withMessageContaining("onlyReadsElsewhere()");

        assertThat(numbers()).containsExactly(1L, 2L);
    }

    @Test
    void entitiesOutsideTheTransactionFailTheirBatch() {
        try (EntityManagerFactory other = JpaPostingsTable.entityManagers(pool)) {
            Receiver receiver = new Receiver(entries -> SharedEntityManagerCreator.createSharedEntityManager(other)
                    .persist(new JpaPostingsTable.PostingRow()));

            assertThatException().isThrownBy(() -> receiver.store(BATCH)).withMessageContaining("EntityManager");

            assertThat(receiver.position()).isEqualTo(Position.START);
        }
    }

    @Test
    void transactionAwareProxyIsNoOtherDataSource() {
        JdbcClient proxied = JdbcClient.create(new TransactionAwareDataSourceProxy(pool));
        Receiver receiver = new Receiver(entries -> write(proxied, entries));

        receiver.store(BATCH);
        receiver.store(NEXT);

        assertThat(numbers()).containsExactly(1L, 2L, 3L);
    }

    @Test
    void receiverMayDeclareThatItOnlyReadsElsewhere() {
        JdbcClient other = JdbcClient.create(new DriverManagerDataSource(pool.getJdbcUrl()));
        Receiver receiver =
                new Receiver(entries -> {
                    assertThat(other.sql("SELECT 1").query(Integer.class).single())
                            .isOne();
                    write(entries);
                }) {
                    @Override
                    protected boolean onlyReadsElsewhere() {
                        return true;
                    }
                };

        receiver.store(BATCH);
        receiver.store(NEXT);

        assertThat(numbers()).containsExactly(1L, 2L, 3L);
    }

    @Test
    void positionIsNotReadFromAStandby() {
        DataSource standby = new DriverManagerDataSource("jdbc:h2:mem:standby");
        DataSource routing = new DelegatingDataSource(pool) {
            @Override
            public Connection getConnection() throws SQLException {
                boolean writes = TransactionSynchronizationManager.isActualTransactionActive()
                        && !TransactionSynchronizationManager.isCurrentTransactionReadOnly();
                return writes ? super.getConnection() : standby.getConnection();
            }
        };
        LazyConnectionDataSourceProxy lazy = new LazyConnectionDataSourceProxy(routing);
        transactions = new JdbcTransactionManager(lazy);
        Receiver receiver = new Receiver(entries -> write(JdbcClient.create(lazy), entries));

        receiver.store(BATCH);

        assertThat(receiver.position()).isEqualTo(BATCH.to());
    }

    @Test
    void receiverCanNameItsTable() {
        execute("DROP TABLE raftify_journal");
        execute("CREATE SCHEMA IF NOT EXISTS ledger");
        execute("DROP TABLE IF EXISTS ledger.positions");
        assertThatException().isThrownBy(new Receiver(this::write)::position).withMessageContaining("table()");
        Receiver receiver = new Receiver(this::write) {
            @Override
            protected String table() {
                return "ledger.positions";
            }
        };

        String advice = String.valueOf(catchThrowableOfType(IllegalStateException.class, receiver::position)
                .getMessage());
        List.of(advice.replaceFirst(".* run: ", "").split("; ", -1)).forEach(this::execute);
        receiver.store(BATCH);

        assertThat(receiver.position()).isEqualTo(BATCH.to());
    }

    @Test
    void serverFreesTheRowOfAPausedLeader() {
        assumeTrue(database != Database.H2, "H2 has no limit for a transaction");
        CountDownLatch paused = new CountDownLatch(1);
        CountDownLatch resumed = new CountDownLatch(1);
        Receiver former =
                new Receiver(entries -> {
                    paused.countDown();
                    resumed.await();
                    write(entries);
                }) {
                    @Override
                    public Duration timeout() {
                        return Duration.ofSeconds(2);
                    }
                };
        CompletableFuture<Void> storing =
                CompletableFuture.runAsync(() -> former.store(BATCH), task -> new Thread(task).start());
        await().atMost(PATIENCE).until(() -> paused.getCount() == 0);

        try {
            new Receiver(this::write).store(BATCH);
        } finally {
            resumed.countDown();
        }

        assertThat(storing).failsWithin(PATIENCE);
        assertThat(numbers()).containsExactly(1L, 2L);
    }

    @Test
    void limitCoversTheCommitAndDoesNotStayOnAPooledConnection() {
        assumeTrue(database == Database.MARIADB, "Only there does the limit outlast a transaction");
        try (var connection = new SingleConnectionDataSource(pool.getJdbcUrl(), true)) {
            transactions = new JdbcTransactionManager(connection);
            JdbcClient session = JdbcClient.create(connection);
            session.sql("SET SESSION idle_write_transaction_timeout = 77").update();

            AtomicInteger inCommit = new AtomicInteger();
            Receiver receiver = new Receiver(entries ->
                    TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                        @Override
                        public void beforeCommit(boolean readOnly) {
                            inCommit.set(session.sql("SELECT @@idle_write_transaction_timeout")
                                    .query(Integer.class)
                                    .single());
                        }
                    }));
            receiver.store(BATCH);
            assertThat(inCommit).hasValue(30);

            Receiver late = new Receiver(entries ->
                    session.sql("SELECT sleep(2)").query(Integer.class).single()) {
                @Override
                public Duration timeout() {
                    return Duration.ofSeconds(1);
                }
            };
            assertThatException().isThrownBy(() -> late.store(NEXT));

            assertThat(session.sql("SELECT @@idle_write_transaction_timeout")
                            .query(Integer.class)
                            .single())
                    .isEqualTo(77);
        }
    }

    private void write(List<Entry<Posting>> entries) {
        write(jdbc, entries);
    }

    private static void write(JdbcClient client, List<Entry<Posting>> entries) {
        entries.forEach(entry -> client.sql("INSERT INTO postings (number) VALUES (?)")
                .param(entry.position().number())
                .update());
    }

    private List<Long> numbers() {
        return jdbc.sql("SELECT number FROM postings ORDER BY number")
                .query(Long.class)
                .list();
    }

    private void execute(String sql) {
        jdbc.sql(sql).update();
    }

    private class Receiver extends JdbcJournalReceiver<Posting> {
        private final ThrowingConsumer<List<Entry<Posting>>> inserting;

        Receiver(ThrowingConsumer<List<Entry<Posting>>> inserting) {
            super(new Postings(), "postings", transactions);
            this.inserting = inserting;
        }

        @Override
        protected void insert(List<Entry<Posting>> entries) throws Exception {
            inserting.acceptWithException(entries);
        }
    }
}
