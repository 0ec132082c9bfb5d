package io.raftify.docs.journals;

import static java.util.stream.Collectors.toMap;

import io.raftify.docs.journals.Recovery.Balance;
import io.raftify.replication.journal.Journal.Position;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.springframework.jdbc.core.simple.JdbcClient;

/** The tables of journals.md, as a test sees them. */
record Tables(JdbcClient jdbc) {

    static final Path PAGE = Path.of("../../docs/journals.md");

    /** After {@link #addConstraint}, the database rejects this account. */
    static final long FORBIDDEN_ACCOUNT = -1;

    private static final Pattern SQL = Pattern.compile("```sql\\R(.*?)```", Pattern.DOTALL);

    /** Drops everything, and runs the page's migration. */
    void create() throws IOException {
        execute("DROP SCHEMA public CASCADE; CREATE SCHEMA public");
        SQL.matcher(Files.readString(PAGE)).results().forEach(block -> execute(block.group(1)));
    }

    void addConstraint() {
        execute("ALTER TABLE postings ADD CHECK (account <> " + FORBIDDEN_ACCOUNT + ")");
    }

    void execute(String sql) {
        jdbc.sql(sql).update();
    }

    Position position() {
        return Position.parse(jdbc.sql("SELECT last_position FROM raftify_journal")
                .query(String.class)
                .single());
    }

    /** Leaves out the row without an amount, which only holds the position at which the history begins. */
    List<Amount> rowsOf(String table) {
        return jdbc.sql("SELECT account, cents FROM " + table + " WHERE cents <> 0 ORDER BY number")
                .query(Amount.class)
                .list();
    }

    Map<Long, Long> balances() {
        return jdbc.sql("SELECT * FROM balances").query(Balance.class).list().stream()
                .collect(toMap(Balance::account, Balance::cents));
    }
}
