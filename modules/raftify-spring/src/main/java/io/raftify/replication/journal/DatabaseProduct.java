package io.raftify.replication.journal;

import java.sql.DatabaseMetaData;
import org.jspecify.annotations.NullMarked;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;

/** The server behind a connection. */
@NullMarked
record DatabaseProduct(String name, String version, int majorVersion) {

    static DatabaseProduct of(JdbcTemplate jdbc) {
        return jdbc.execute((ConnectionCallback<DatabaseProduct>) connection -> {
            DatabaseMetaData database = connection.getMetaData();
            return new DatabaseProduct(
                    database.getDatabaseProductName(),
                    database.getDatabaseProductVersion(),
                    database.getDatabaseMajorVersion());
        });
    }

    boolean isPostgreSql() {
        return name.equals("PostgreSQL");
    }

    /** MySQL's driver calls a MariaDB server MySQL, but reports its version. */
    boolean isMariaDb() {
        return version.contains("MariaDB");
    }

    boolean isMySqlOrMariaDb() {
        return name.equals("MySQL") || isMariaDb();
    }
}
