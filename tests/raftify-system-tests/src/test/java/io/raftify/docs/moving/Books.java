package io.raftify.docs.moving;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.springframework.jdbc.core.simple.JdbcClient;

/** The tables, as an auditor sees them. */
record Books(JdbcClient jdbc) {

    /** Only the accounts above this id are rich enough for interest, and no caller uses them. */
    private static final int LAST_CALLER = 2_000;

    private static final int SAVERS = 20;

    /** Creates the tables of the old version, with balances that the bank has paid. */
    void create() {
        execute(OldVersion.TABLES);
        execute("""
                INSERT INTO account SELECT id, 1000 FROM generate_series(1, %1$d) AS id;
                INSERT INTO account SELECT %1$d + id, 50000 FROM generate_series(1, %2$d) AS id;
                INSERT INTO account SELECT %3$d, -sum(cents) FROM account;
                INSERT INTO account VALUES (%4$d, 0);
                INSERT INTO posting (kind, account, cents, hold, reference, time)
                SELECT 'CAPTURE', id, cents, NULL, '', now() FROM account;
                """.formatted(LAST_CALLER, SAVERS, Payments.BANK, Payments.CLEARING));
    }

    void execute(String sql) {
        jdbc.sql(sql).update();
    }

    long count(String from) {
        return jdbc.sql("SELECT count(*) FROM " + from).query(Long.class).single();
    }

    long interestRuns() {
        return count("(SELECT DISTINCT time FROM posting WHERE kind = 'INTEREST') AS runs");
    }

    /** Each statement sees one state of the tables, so timers may run meanwhile. */
    void assertHaveExactly(Set<String> answered) {
        assertThat(texts("SELECT reference FROM posting WHERE kind = 'CAPTURE' AND hold > 0 AND account > 0"))
                .containsExactlyInAnyOrderElementsOf(answered);
        assertThat(texts("SELECT reference FROM hold WHERE status = 'CAPTURED'"))
                .containsExactlyInAnyOrderElementsOf(answered);
        assertThat(texts("""
                        SELECT reference FROM posting WHERE hold > 0 AND account > 0
                        GROUP BY reference, kind = 'HOLD' HAVING count(*) > 1
                        """)).as("the payments that began or ended twice").isEmpty();
        assertThat(texts("""
                        SELECT time::text FROM posting WHERE kind = 'INTEREST' AND account > 0
                        GROUP BY time, account HAVING count(*) > 1
                        """))
                .as("the interest runs that paid an account twice")
                .isEmpty();
        assertThat(texts("""
                        SELECT id::text FROM account
                        LEFT JOIN (SELECT account, sum(cents) AS posted FROM posting GROUP BY account) AS sums ON account = id
                        WHERE cents <> coalesce(posted, 0)
                        """))
                .as("the accounts whose balance is not the sum of their postings")
                .isEmpty();
        assertThat(texts("SELECT sum(cents)::text FROM account")).containsExactly("0");
        System.out.println("The books have exactly the " + answered.size() + " answered payments.");
    }

    private List<String> texts(String query) {
        return jdbc.sql(query).query((row, number) -> row.getString(1)).list();
    }
}
