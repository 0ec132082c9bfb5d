package io.raftify.docs.moving;

import static io.raftify.docs.moving.Payments.CLEARING;

import com.zaxxer.hikari.HikariDataSource;
import io.raftify.docs.moving.Posting.Kind;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The service before the move, with one transaction for each call. It leaves the expiry of holds to the new version. */
final class OldVersion implements Service, AutoCloseable {

    static final String TABLES = """
            CREATE TABLE account (id bigint PRIMARY KEY, cents bigint NOT NULL);
            CREATE TABLE hold (
                id bigserial PRIMARY KEY, reference varchar(64) NOT NULL, account bigint REFERENCES account,
                cents bigint, deadline timestamptz, status text);
            CREATE TABLE posting (
                id bigserial PRIMARY KEY, kind text, account bigint REFERENCES account, cents bigint,
                hold bigint REFERENCES hold, reference varchar(64), time timestamptz);
            """;

    private final HikariDataSource pool = new HikariDataSource();
    private final JdbcClient jdbc = JdbcClient.create(pool);
    private final TransactionTemplate transaction = new TransactionTemplate(new JdbcTransactionManager(pool));

    OldVersion(String url) {
        pool.setJdbcUrl(url);
        pool.setMaximumPoolSize(2);
    }

    @Override
    public long hold(String reference, long account, long cents, Duration time) {
        return Objects.requireNonNull(transaction.execute(status -> {
            lockClearing();
            Optional<Long> earlier = jdbc.sql("SELECT id FROM hold WHERE reference = ?")
                    .param(reference)
                    .query(Long.class)
                    .optional();
            if (earlier.isPresent()) {
                return earlier.get();
            }
            long id = jdbc.sql("""
                            INSERT INTO hold (reference, account, cents, deadline, status)
                            VALUES (?, ?, ?, now() + ? * interval '1 millisecond', 'OPEN') RETURNING id
                            """)
                    .params(reference, account, cents, time.toMillis())
                    .query(Long.class)
                    .single();
            book(Kind.HOLD, id, account, -1);
            return id;
        }));
    }

    @Override
    public boolean capture(long id, long payee) {
        return Objects.requireNonNull(transaction.execute(status -> {
            lockClearing();
            int changed = jdbc.sql("UPDATE hold SET status = 'CAPTURED' WHERE id = ? AND status = 'OPEN'")
                    .param(id)
                    .update();
            if (changed == 1) {
                book(Kind.CAPTURE, id, payee, 1);
            }
            return jdbc.sql("SELECT status = 'CAPTURED' FROM hold WHERE id = ?")
                    .param(id)
                    .query(Boolean.class)
                    .single();
        }));
    }

    private void lockClearing() {
        jdbc.sql("SELECT id FROM account WHERE id = ? FOR UPDATE")
                .param(CLEARING)
                .query(Long.class)
                .single();
    }

    private void book(Kind kind, long hold, long account, int sign) {
        post(kind, hold, account, sign);
        post(kind, hold, CLEARING, -sign);
    }

    private void post(Kind kind, long hold, long account, int sign) {
        jdbc.sql("""
                        WITH posted AS (
                            INSERT INTO posting (kind, account, cents, hold, reference, time)
                            SELECT ?, ?, ? * cents, id, reference, deadline FROM hold WHERE id = ? RETURNING account, cents)
                        UPDATE account SET cents = account.cents + posted.cents FROM posted WHERE id = posted.account
                        """).params(kind.name(), account, sign, hold).update();
    }

    @Override
    public void close() {
        pool.close();
    }
}
