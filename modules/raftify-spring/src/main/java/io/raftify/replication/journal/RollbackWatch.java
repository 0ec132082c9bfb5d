package io.raftify.replication.journal;

import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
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

    /** The values of the session's counters, by name. */
    private record Counters(Map<String, String> rollbacks, Map<String, String> commits) {}

    /** The names are filtered in Java, because the regular expressions of the servers differ. MySQL 5.7 has no lookahead. */
    private static final String STATUS =
            "SHOW SESSION STATUS WHERE Variable_name = 'Handler_rollback' OR Variable_name LIKE 'Com%'";

    private static final String ROLLBACKS = "Handler_rollback";

    /** The statements that commit. Those of temporary tables do not. */
    private static final Pattern COMMITS = Pattern.compile(
            "Com_(commit|begin|lock_tables|truncate|(create|alter|drop|rename)_(?!temporary).*)",
            Pattern.CASE_INSENSITIVE);

    private RollbackWatch() {}

    static Writes run(JdbcTemplate jdbc, DatabaseProduct product, Runnable work) {
        if (!product.isMySqlOrMariaDb()) {
            work.run();
            return Writes.KEPT;
        }
        Counters before = counters(jdbc);
        jdbc.execute("SAVEPOINT raftify_insert");
        work.run();
        Counters after = counters(jdbc);
        // The count alone would also report a single statement that has failed, as with a duplicate key.
        if (after.rollbacks().equals(before.rollbacks()) || !hasEnded(jdbc)) {
            return Writes.KEPT;
        }
        return after.commits().equals(before.commits()) ? Writes.UNDONE : Writes.PARTLY_COMMITTED;
    }

    private static Counters counters(JdbcTemplate jdbc) {
        Map<String, String> rollbacks = new HashMap<>();
        Map<String, String> commits = new HashMap<>();
        jdbc.query(STATUS, row -> {
            String name = row.getString(1);
            if (ROLLBACKS.equalsIgnoreCase(name)) {
                rollbacks.put(name, row.getString(2));
            } else if (COMMITS.matcher(name).matches()) {
                commits.put(name, row.getString(2));
            }
        });
        return new Counters(rollbacks, commits);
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
