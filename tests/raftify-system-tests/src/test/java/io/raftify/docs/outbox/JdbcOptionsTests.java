package io.raftify.docs.outbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Uses the timeouts that database.md sets in PostgreSQL's JDBC URL and for the role. */
@Tag("slow")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Starts PostgreSQL with its Unix programs")
class JdbcOptionsTests {

    private static final String LOCK_NOT_AVAILABLE = "55P03";

    @Test
    void writeBehindALockEndsOnTheServerToo() throws Exception {
        Matcher options = Pattern.compile("(?s)Add `(socketTimeout[^`]+)`.*run `(ALTER ROLE[^`]+)`")
                .matcher(Files.readString(Path.of("../../docs/database.md")));
        assertThat(options.find()).isTrue();
        Postgres postgres = new Postgres();
        try {
            postgres.create();
            postgres.jdbc().sql("CREATE TABLE orders (id bigint)").update();
            postgres.jdbc().sql(options.group(2)).update();
            try (Connection migration = DriverManager.getConnection(postgres.url());
                    Statement index = migration.createStatement();
                    Connection effect = DriverManager.getConnection(postgres.url() + "&" + options.group(1));
                    Statement write = effect.createStatement()) {
                migration.setAutoCommit(false);
                index.execute("CREATE INDEX ON orders (id)");

                assertThatExceptionOfType(SQLException.class)
                        .isThrownBy(() -> write.execute("INSERT INTO orders VALUES (1)"))
                        .returns(LOCK_NOT_AVAILABLE, SQLException::getSQLState);
                assertThat(postgres.jdbc()
                                .sql("SELECT count(*) FROM pg_locks WHERE NOT granted")
                                .query(Long.class)
                                .single())
                        .isZero();
            }
        } finally {
            postgres.delete();
        }
    }
}
