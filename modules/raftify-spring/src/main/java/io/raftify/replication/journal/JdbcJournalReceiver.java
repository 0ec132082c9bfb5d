package io.raftify.replication.journal;

import io.raftify.replication.journal.Journal.Batch;
import io.raftify.replication.journal.Journal.Entry;
import io.raftify.replication.journal.Journal.Position;
import io.raftify.replication.journal.RollbackWatch.Writes;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.NullMarked;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Keeps its position in a row of the table {@code raftify_journal}, and moves it in the transaction of {@link #insert}. It needs
 * spring-jdbc, and a migration that creates the table and the row:
 *
 * <pre>
 * CREATE TABLE raftify_journal (name VARCHAR(200) PRIMARY KEY, last_position VARCHAR(40) NOT NULL);
 * INSERT INTO raftify_journal (name, last_position) VALUES ('postings', '0:0');
 * </pre>
 *
 * <p>A paused leader cannot end its transaction, and its successor waits for that row. On PostgreSQL and MariaDB, the server ends such a
 * transaction after {@link #timeout}. Before PostgreSQL 17, that misses a leader which pauses while it sends a statement. Any other
 * database needs a limit in its own settings.
 *
 * <p>MySQL has no such limit but {@code wait_timeout}, so lower that for the members' sessions. To end a block by hand, find the
 * connection in {@code sys.innodb_lock_waits}, and {@code KILL} it.
 *
 * @since 0.1.0
 */
@NullMarked
public abstract class JdbcJournalReceiver<E> implements JournalReceiver<E> {

    // No method is final, because a subclass may get a proxy, whose own fields are null.
    private final Journal<E> journal;
    private final String row;
    private final PlatformTransactionManager transactions;
    private final DataSource dataSource;

    private volatile boolean insertLeavesTransaction;

    /**
     * Connects to nothing yet, so a member also starts while the database is down.
     *
     * @param row the name of the position's row. Each journal needs its own
     * @param transactions a manager of JDBC or JPA, whose data source has the position
     * @throws IllegalArgumentException if the manager has no data source
     */
    protected JdbcJournalReceiver(Journal<E> journal, String row, PlatformTransactionManager transactions) {
        this.journal = journal;
        this.row = row;
        this.transactions = transactions;
        this.dataSource = dataSourceOf(transactions);
    }

    /** The managers of JDBC, JPA and Hibernate have this getter, but no common type. */
    private static DataSource dataSourceOf(PlatformTransactionManager transactions) {
        Method getter = ClassUtils.getMethodIfAvailable(transactions.getClass(), "getDataSource");
        if (getter != null && ReflectionUtils.invokeMethod(getter, transactions) instanceof DataSource found) {
            return found;
        }
        throw new IllegalArgumentException(
                "The receiver cannot store its position, because the "
                        + transactions.getClass().getSimpleName()
                        + " has no DataSource. Pass a transaction manager of JDBC or JPA, or implement JournalReceiver yourself.");
    }

    /**
     * Writes the entries of one or more whole commands, through the data source of the transaction manager. Any exception rolls them back,
     * together with the position. It must not commit, as a {@code CREATE TABLE} does on many databases. It must not continue after a
     * deadlock.
     *
     * <p>It must take its connection from Spring, as {@code JdbcClient}, JPA and Boot's {@code DSLContext} do. raftify cannot see a write
     * on a connection from {@code DataSource.getConnection()}, and a retry repeats that write. Give such a library a {@link
     * TransactionAwareDataSourceProxy}.
     */
    protected abstract void insert(List<Entry<E>> entries) throws Exception;

    /**
     * The table of the position, as it stands in a statement, such as {@code ledger.raftify_journal}.
     *
     * @since 0.1.0
     */
    protected String table() {
        return "raftify_journal";
    }

    /**
     * Whether {@link #insert} only reads where it uses another data source or another transaction. Otherwise all batches after the first
     * such use are refused, because a retry would repeat a write there.
     *
     * @since 0.1.0
     */
    protected boolean onlyReadsElsewhere() {
        return false;
    }

    @Override
    public Journal<E> journal() {
        return journal;
    }

    /** Reads in a writing transaction, because a data source may send other reads to a standby that lags. */
    @Override
    public Position position() {
        return transaction().execute(status -> positionRow().read(jdbc()));
    }

    @Override
    public void store(Batch<E> batch) {
        requireOwnTransactionOnly();
        transaction().executeWithoutResult(status -> {
            requireSharedConnection();
            DatabaseProduct product = DatabaseProduct.of(jdbc());
            TransactionLimit.set(jdbc(), product, timeout());
            storeBehindMarker(batch, product);
        });
    }

    /**
     * The marker's lock keeps another leader out. If {@link #insert} ends the transaction with a rollback, the marker is gone and the batch
     * fails. If it commits and then fails, the marker stays and stops the journal.
     */
    private void storeBehindMarker(Batch<E> batch, DatabaseProduct product) {
        PositionRow position = positionRow();
        String marker = new Marker(batch.from(), batch.to()).newText();
        if (!position.replace(jdbc(), batch.from().toString(), marker)) {
            throw new OptimisticLockingFailureException("Nothing was stored, because the position '" + row
                    + "' is no longer " + batch.from()
                    + ". Another leader has probably stored these entries, which is harmless.");
        }
        Writes writes = RollbackWatch.run(jdbc(), product, () -> insertWatched(batch.entries()));
        if (writes == Writes.PARTLY_COMMITTED) {
            // If the rollback came first, it has removed the marker, and a retry would repeat the committed rows.
            jdbc().execute("ROLLBACK");
            position.replace(jdbc(), batch.from().toString(), marker);
            jdbc().execute("COMMIT");
        }
        if (writes != Writes.KEPT) {
            throw new IllegalStateException("The entries after " + batch.from()
                    + " are not confirmed, because a statement or the whole transaction was rolled back during insert(),"
                    + " and the transaction has ended there. Let insert() throw after a deadlock. Remove any statement that"
                    + " commits, such as a CREATE TABLE.");
        }
        if (!position.replace(jdbc(), marker, batch.to().toString())) {
            throw new IllegalStateException(
                    "The entries after " + batch.from() + " are sent again, because their transaction"
                            + " was rolled back during insert(), as by a deadlock. Let insert() throw instead of retrying a statement.");
        }
    }

    private void insertWatched(List<Entry<E>> entries) {
        // Spring suspends this when another transaction begins on the thread.
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void suspend() {
                insertLeavesTransaction = true;
            }
        });
        Set<Object> before =
                Set.copyOf(TransactionSynchronizationManager.getResourceMap().keySet());
        try {
            insert(entries);
        } catch (Exception failure) {
            ReflectionUtils.rethrowRuntimeException(failure);
        } finally {
            if (boundSince(before).anyMatch(this::isOtherDataSource)) {
                insertLeavesTransaction = true;
            }
        }
        // Such an EntityManager is never flushed, so this batch would be lost too.
        if (boundSince(before).anyMatch(JdbcJournalReceiver::hasEntityManager)) {
            insertLeavesTransaction = true;
            requireOwnTransactionOnly();
        }
    }

    private static Stream<Object> boundSince(Set<Object> before) {
        return TransactionSynchronizationManager.getResourceMap().keySet().stream()
                .filter(key -> !before.contains(key));
    }

    private boolean isOtherDataSource(Object resource) {
        return resource instanceof TransactionAwareDataSourceProxy proxy
                ? !dataSource.equals(proxy.getTargetDataSource())
                : resource instanceof DataSource;
    }

    /** JPA is optional, so its type is known by name. */
    private static boolean hasEntityManager(Object resource) {
        Object holder = TransactionSynchronizationManager.getResource(resource);
        return holder != null && holder.getClass().getName().equals("org.springframework.orm.jpa.EntityManagerHolder");
    }

    private void requireOwnTransactionOnly() {
        if (insertLeavesTransaction && !onlyReadsElsewhere()) {
            throw new IllegalStateException(
                    "Nothing was stored, because insert() of " + getClass().getName()
                            + " has used another DataSource, EntityManager or transaction. What it writes there can be lost or repeated. Pass the"
                            + " transaction manager of the database that gets the entries. If insert() only reads there, return true"
                            + " from onlyReadsElsewhere().");
        }
    }

    private void requireSharedConnection() {
        if (!TransactionSynchronizationManager.hasResource(dataSource)) {
            throw new IllegalStateException(
                    "Nothing was stored, because the " + transactions.getClass().getSimpleName()
                            + " does not share its connection with JDBC. Give it the JpaDialect of your provider, or implement JournalReceiver yourself.");
        }
    }

    PositionRow positionRow() {
        return new PositionRow(dataSource, table(), row);
    }

    private TransactionTemplate transaction() {
        TransactionTemplate transaction = new TransactionTemplate(transactions);
        transaction.setTimeout(timeoutSeconds());
        return transaction;
    }

    private JdbcTemplate jdbc() {
        JdbcTemplate jdbc = new JdbcTemplate(dataSource);
        jdbc.setQueryTimeout(timeoutSeconds());
        return jdbc;
    }

    private int timeoutSeconds() {
        return (int) timeout().toSeconds();
    }
}
