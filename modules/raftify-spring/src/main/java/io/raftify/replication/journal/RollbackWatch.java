package io.raftify.replication.journal;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.BadSqlGrammarException;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Sees a rollback that a {@link Marker} cannot show. On MySQL and MariaDB, a {@code CREATE TABLE} commits the marker. A later deadlock then
 * undoes rows, but not the marker, and the connection continues.
 */
@NullMarked
final class RollbackWatch {

    private RollbackWatch() {}

    /** Runs the work. Returns true if it has ended the current transaction, and the server has undone some of its writes. */
    static boolean mayLoseWrites(JdbcTemplate jdbc, DatabaseProduct product, Runnable work) {
        if (!product.isMySqlOrMariaDb()) {
            work.run();
            return false;
        }
        List<Map<String, @Nullable Object>> before = rollbacks(jdbc);
        jdbc.execute("SAVEPOINT raftify_insert");
        work.run();
        // The count alone would also report a single statement that has failed, as with a duplicate key.
        return !rollbacks(jdbc).equals(before) && hasEnded(jdbc);
    }

    private static List<Map<String, @Nullable Object>> rollbacks(JdbcTemplate jdbc) {
        return jdbc.queryForList("SHOW SESSION STATUS LIKE 'Handler_rollback'");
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
