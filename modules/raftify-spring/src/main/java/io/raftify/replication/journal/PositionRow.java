package io.raftify.replication.journal;

import io.raftify.replication.journal.Journal.MismatchException;
import io.raftify.replication.journal.Journal.Position;
import java.util.List;
import javax.sql.DataSource;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.BadSqlGrammarException;
import org.springframework.jdbc.core.JdbcTemplate;

/** The row in which a {@link JdbcJournalReceiver} keeps its position. Its errors give the statements that repair it. */
@NullMarked
record PositionRow(DataSource dataSource, String table, String name) {

    /** @throws MismatchException if a {@link Marker} was committed */
    Position read(JdbcTemplate jdbc) {
        List<@Nullable String> found;
        try {
            found = jdbc.queryForList("SELECT last_position FROM " + table + " WHERE name = ?", String.class, name);
        } catch (BadSqlGrammarException unreadable) {
            throw new IllegalStateException(
                    "Cannot read the table " + table
                            + ". If it is in another schema, return its qualified name from the"
                            + " receiver's table(). If it exists here, check its privileges. If it is missing, run: CREATE TABLE "
                            + table + " (name VARCHAR(200) PRIMARY KEY, last_position VARCHAR(40) NOT NULL); "
                            + insertion(),
                    unreadable);
        }
        if (found.size() != 1) {
            throw new IllegalStateException("The table " + table + " needs one row named '" + name + "', but has "
                    + found.size() + ". If this database has no entries of the journal yet, run: " + insertion());
        }
        String text = String.valueOf(found.getFirst());
        Marker marker = Marker.parse(text);
        if (marker != null) {
            throw new MismatchException(explain(marker, text));
        }
        return Position.parse(text);
    }

    /** Returns false if the row has another text. */
    boolean replace(JdbcTemplate jdbc, String expected, String text) {
        String sql = "UPDATE " + table + " SET last_position = ? WHERE name = ? AND last_position = ?";
        return jdbc.update(sql, text, name, expected) == 1;
    }

    private String explain(Marker marker, String text) {
        return "The journal has stopped at the row '" + name + "' of " + table + ", because the receiver's insert() has"
                + " committed the transaction and has not finished. So the entries "
                + (marker.from().number() + 1) + " to "
                + marker.to().number()
                + " may be stored, in whole or in part. Remove the statement that commits, such as a"
                + " CREATE TABLE, from insert(), and look for the rows of those entries. If all are present, run: "
                + update(text, marker.to())
                + " If all are absent, or once you have undone those that are present, run: "
                + update(text, marker.from());
    }

    private String update(String marker, Position position) {
        return "UPDATE " + table + " SET last_position = '" + position + "' WHERE name = " + quotedName()
                + " AND last_position = '" + marker + "';";
    }

    private String insertion() {
        return "INSERT INTO " + table + " (name, last_position) VALUES (" + quotedName() + ", '0:0');";
    }

    private String quotedName() {
        return "'" + name.replace("'", "''") + "'";
    }
}
