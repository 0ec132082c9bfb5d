package io.raftify.replication.journal;

import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;

/** Lets the database end the current transaction if its leader pauses, where the database has such a limit. */
@NullMarked
final class TransactionLimit implements AutoCloseable {

    private static final int FIRST_POSTGRESQL_WITH_TRANSACTION_TIMEOUT = 17;
    private static final String MARIADB = "idle_write_transaction_timeout";

    private final Runnable reset;

    private TransactionLimit(Runnable reset) {
        this.reset = reset;
    }

    static TransactionLimit set(JdbcTemplate jdbc, Duration timeout) {
        Product product = jdbc.execute((ConnectionCallback<Product>) Product::of);
        if (product.name().equals("PostgreSQL")) {
            String setting = product.majorVersion() >= FIRST_POSTGRESQL_WITH_TRANSACTION_TIMEOUT
                    ? "transaction_timeout"
                    : "idle_in_transaction_session_timeout";
            // If the session has a transaction_timeout, its timer is running, and ignores any new value but 0.
            jdbc.execute("SET LOCAL " + setting + " = 0");
            jdbc.execute("SET LOCAL " + setting + " = " + timeout.toMillis());
        } else if (product.version().contains("MariaDB")) {
            // This setting outlasts the transaction, and the connection returns to a pool.
            Long usual = jdbc.queryForObject("SELECT @@SESSION." + MARIADB, Long.class);
            jdbc.execute("SET SESSION " + MARIADB + " = " + timeout.toSeconds());
            return new TransactionLimit(() -> jdbc.execute("SET SESSION " + MARIADB + " = " + usual));
        }
        return new TransactionLimit(() -> {});
    }

    @Override
    public void close() {
        reset.run();
    }

    /** MySQL's driver calls a MariaDB server MySQL, but reports its version. */
    private record Product(String name, String version, int majorVersion) {
        static Product of(Connection connection) throws SQLException {
            DatabaseMetaData database = connection.getMetaData();
            return new Product(
                    database.getDatabaseProductName(),
                    database.getDatabaseProductVersion(),
                    database.getDatabaseMajorVersion());
        }
    }
}
