package io.raftify.replication.journal;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Lets the database end the current transaction if its leader pauses, where the database has such a limit. */
@NullMarked
final class TransactionLimit {

    private static final Logger log = LoggerFactory.getLogger(TransactionLimit.class);

    private static final int FIRST_POSTGRESQL_WITH_TRANSACTION_TIMEOUT = 17;
    private static final String MARIADB = "idle_write_transaction_timeout";

    private TransactionLimit() {}

    static void set(JdbcTemplate jdbc, DatabaseProduct product, Duration timeout) {
        if (product.isPostgreSql()) {
            String setting = product.majorVersion() >= FIRST_POSTGRESQL_WITH_TRANSACTION_TIMEOUT
                    ? "transaction_timeout"
                    : "idle_in_transaction_session_timeout";
            // If the session has a transaction_timeout, its timer is running, and ignores any new value but 0.
            jdbc.execute("SET LOCAL " + setting + " = 0");
            jdbc.execute("SET LOCAL " + setting + " = " + timeout.toMillis());
        } else if (product.isMariaDb()) {
            Long usual = jdbc.queryForObject("SELECT @@SESSION." + MARIADB, Long.class);
            resetAfterTransaction(jdbc, "SET SESSION " + MARIADB + " = " + usual);
            jdbc.execute("SET SESSION " + MARIADB + " = " + timeout.toSeconds());
        }
    }

    /** The limit must also cover the commit, in which JPA writes. It must end before the connection returns to its pool. */
    private static void resetAfterTransaction(JdbcTemplate jdbc, String sql) {
        Connection connection = DataSourceUtils.getConnection(Objects.requireNonNull(jdbc.getDataSource()));
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCompletion(int status) {
                // A JdbcTemplate would refuse this once the transaction has timed out.
                try (Statement statement = connection.createStatement()) {
                    statement.execute(sql);
                } catch (SQLException broken) {
                    log.debug("The limit stays on a connection that is broken", broken);
                }
            }
        });
    }
}
