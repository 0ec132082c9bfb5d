package io.raftify.replication.journal;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.BadSqlGrammarException;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Sees what a {@link Marker} cannot show: a commit and a rollback in the same batch. On MySQL and MariaDB, a {@code CREATE TABLE} commits,
 * and the connection continues after a deadlock has undone its rows.
 */
@NullMarked
final class RollbackWatch {

    /** What has become of the work's writes. */
    enum Writes {
        KEPT,
        UNDONE,
        /** The server has undone some writes, and may have committed others. */
        PARTLY_COMMITTED
    }

    private static final String ROLLBACKS = "^Handler_rollback$";

    /** The statements that commit. Those of temporary tables do not. */
    private static final String COMMITS =
            "^Com_(commit|begin|lock_tables|truncate|(create|alter|drop|rename)_(?!temporary).*)$";

    private RollbackWatch() {}

    static Writes run(JdbcTemplate jdbc, DatabaseProduct product, Runnable work) {
        if (!product.isMySqlOrMariaDb()) {
            work.run();
            return Writes.KEPT;
        }
        List<Map<String, @Nullable Object>> rollbacks = counters(jdbc, ROLLBACKS);
        List<Map<String, @Nullable Object>> commits = counters(jdbc, COMMITS);
        jdbc.execute("SAVEPOINT raftify_insert");
        work.run();
        // The count alone would also report a single statement that has failed, as with a duplicate key.
        if (counters(jdbc, ROLLBACKS).equals(rollbacks) || !hasEnded(jdbc)) {
            return Writes.KEPT;
        }
        return counters(jdbc, COMMITS).equals(commits) ? Writes.UNDONE : Writes.PARTLY_COMMITTED;
    }

    private static List<Map<String, @Nullable Object>> counters(JdbcTemplate jdbc, String names) {
        return jdbc.queryForList("SHOW SESSION STATUS WHERE Variable_name REGEXP '" + names + "'");
    }

    private static boolean hasEnded(JdbcTemplate jdbc) {
        try {
            jdbc.execute("RELEASE SAVEPOINT raftify_insert");
            return false;
        } catch (BadSqlGrammarException savepointIsGone) {
            return true;
        }
    }
}
