package io.raftify.replication.journal;

import io.raftify.replication.journal.Journal.Batch;
import io.raftify.replication.journal.Journal.Entry;
import io.raftify.replication.journal.Journal.Position;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import javax.sql.DataSource;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.jdbc.BadSqlGrammarException;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.PlatformTransactionManager;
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
 * <p>A paused leader cannot end its transaction, and its successor waits for that row. On PostgreSQL, the server ends such a transaction
 * after {@link #timeout}. Before PostgreSQL 17, that misses a leader which pauses while it sends a statement. Any other database needs a
 * limit in its own settings.
 *
 * @since 0.1.0
 */
@NullMarked
public abstract class JdbcJournalReceiver<E> implements JournalReceiver<E> {

    private static final Logger log = LoggerFactory.getLogger(JdbcJournalReceiver.class);

    private static final int FIRST_POSTGRESQL_WITH_TRANSACTION_TIMEOUT = 17;

    // No method is final, because a subclass may get a proxy, whose own fields are null.
    private final Journal<E> journal;
    private final String row;
    private final PlatformTransactionManager transactions;
    private final DataSource dataSource;

    private volatile boolean warnedOfOtherDataSource;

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
     * together with the position.
     */
    protected abstract void insert(List<Entry<E>> entries) throws Exception;

    @Override
    public Journal<E> journal() {
        return journal;
    }

    @Override
    public Position position() {
        List<@Nullable String> found;
        try {
            found = jdbc().queryForList("SELECT last_position FROM raftify_journal WHERE name = ?", String.class, row);
        } catch (BadSqlGrammarException unreadable) {
            throw new IllegalStateException(
                    "Cannot read the table raftify_journal. Check its privileges. If it is missing, run:"
                            + " CREATE TABLE raftify_journal (name VARCHAR(200) PRIMARY KEY, last_position VARCHAR(40) NOT NULL); "
                            + statementForRow(),
                    unreadable);
        }
        if (found.size() != 1) {
            throw new IllegalStateException("The table raftify_journal needs one row named '" + row + "', but has "
                    + found.size() + ". If this database has no entries of the journal yet, run: " + statementForRow());
        }
        return Position.parse(String.valueOf(found.get(0)));
    }

    private String statementForRow() {
        return "INSERT INTO raftify_journal (name, last_position) VALUES ('" + row.replace("'", "''") + "', '0:0');";
    }

    @Override
    public void store(Batch<E> batch) {
        TransactionTemplate transaction = new TransactionTemplate(transactions);
        transaction.setTimeout(timeoutSeconds());
        transaction.executeWithoutResult(status -> {
            requireSharedConnection();
            jdbc().execute((ConnectionCallback<Boolean>) this::limitOnServer);
            // Before the entries, so that the row's lock keeps another leader out.
            movePosition(batch);
            try {
                insert(batch.entries());
            } catch (Exception failure) {
                ReflectionUtils.rethrowRuntimeException(failure);
            }
            warnOfOtherDataSource();
        });
    }

    private void requireSharedConnection() {
        if (!TransactionSynchronizationManager.hasResource(dataSource)) {
            throw new IllegalStateException(
                    "Nothing was stored, because the " + transactions.getClass().getSimpleName()
                            + " does not share its connection with JDBC. Give it the JpaDialect of your provider, or implement JournalReceiver yourself.");
        }
    }

    private boolean limitOnServer(Connection connection) throws SQLException {
        DatabaseMetaData database = connection.getMetaData();
        if (!database.getDatabaseProductName().equals("PostgreSQL")) {
            return false;
        }
        String setting = database.getDatabaseMajorVersion() >= FIRST_POSTGRESQL_WITH_TRANSACTION_TIMEOUT
                ? "transaction_timeout"
                : "idle_in_transaction_session_timeout";
        try (Statement statement = connection.createStatement()) {
            // If the session has a transaction_timeout, its timer is running, and ignores any new value but 0.
            statement.execute("SET LOCAL " + setting + " = 0");
            return statement.execute("SET LOCAL " + setting + " = " + timeout().toMillis());
        }
    }

    private void movePosition(Batch<E> batch) {
        int moved = jdbc().update(
                        "UPDATE raftify_journal SET last_position = ? WHERE name = ? AND last_position = ?",
                        batch.to().toString(),
                        row,
                        batch.from().toString());
        if (moved != 1) {
            throw new OptimisticLockingFailureException("Nothing was stored, because the position '" + row
                    + "' is no longer " + batch.from()
                    + ". Another leader has probably stored these entries, which is harmless.");
        }
    }

    /** Only warns, because the other use may have been a read. After a write, each retry would repeat that write. */
    private void warnOfOtherDataSource() {
        long dataSources = TransactionSynchronizationManager.getResourceMap().keySet().stream()
                .filter(DataSource.class::isInstance)
                .count();
        if (dataSources > 1 && !warnedOfOtherDataSource) {
            warnedOfOtherDataSource = true;
            log.warn(
                    "insert() of {} uses another DataSource than its transaction manager, so what it writes there can be repeated."
                            + " Pass the transaction manager of the database that gets the entries.",
                    getClass().getName());
        }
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
