package io.raftify.docs.journals;

import io.raftify.replication.journal.JdbcJournalReceiver;
import io.raftify.replication.journal.Journal.Position;
import java.util.List;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The page's procedures for a journal and a database that no longer match. */
class Recovery {

    record Row(String position, long account, long cents) {

        Position at() {
            return Position.parse(position);
        }

        Posting posting() {
            return new Posting(account, cents);
        }
    }

    record Balance(long account, long cents) {}

    private final Ledger ledger;
    private final Postings postings;
    private final JdbcJournalReceiver<Posting> table;
    private final JdbcClient jdbc;
    private final TransactionTemplate transaction;

    Recovery(
            Ledger ledger,
            Postings postings,
            JdbcJournalReceiver<Posting> table,
            JdbcClient jdbc,
            PlatformTransactionManager transactions) {
        this.ledger = ledger;
        this.postings = postings;
        this.table = table;
        this.jdbc = jdbc;
        this.transaction = new TransactionTemplate(transactions);
    }

    void adoptNewerEntries() {
        for (List<Row> rows = nextRows(); !rows.isEmpty(); rows = nextRows()) {
            List<Posting> newer = rows.stream().map(Row::posting).toList();
            Position from = storedPositionOf(postings.lastNumber());
            ledger.adopt(from, rows.get(rows.size() - 1).at(), newer, null);
        }
        Position stored = table.position();
        Position last = postings.lastPosition();
        if (!stored.equals(last) && stored.number() >= last.number()) {
            throw new IllegalStateException("The histories differ.");
        }
    }

    private List<Row> nextRows() {
        return jdbc.sql("""
                SELECT * FROM history WHERE number > :last AND number <= coalesce(
                    (SELECT min(number) FROM history WHERE ends_command AND number > :last + 1000), :last + 1000)
                ORDER BY number
                """)
                .param("last", postings.lastNumber())
                .query(Row.class)
                .list();
    }

    private Position storedPositionOf(long number) {
        String sql = "SELECT * FROM history WHERE number = ?";
        return number == 0
                ? Position.START
                : jdbc.sql(sql).param(number).query(Row.class).single().at();
    }

    void importIntoNewCluster() {
        jdbc.sql("""
                SELECT account, sum(cents) AS cents
                FROM (TABLE balances UNION ALL SELECT account, cents FROM rejects) AS amounts GROUP BY account
                """)
                .query(Balance.class)
                .list()
                .forEach(balance -> ledger.importBalance(balance.account(), balance.cents()));
        Position stored = table.position();
        postings.continueAfter(Position.START, stored, stored.number(), null);
    }

    void rebuildDatabase() {
        ledger.setClosed(true);
        Position last = postings.lastPosition();
        transaction.executeWithoutResult(status -> {
            jdbc.sql("UPDATE raftify_journal SET last_position = ? WHERE name = 'postings'")
                    .param(last.toString())
                    .update();
            jdbc.sql("DELETE FROM postings; DELETE FROM rejects; DELETE FROM balances")
                    .update();
            ledger.balances()
                    .forEach((account, cents) -> jdbc.sql("INSERT INTO balances VALUES (?, ?)")
                            .params(account, cents)
                            .update());
            jdbc.sql("INSERT INTO postings VALUES (?, ?, true, 0, 0)")
                    .params(last.number(), last.toString())
                    .update();
        });
        ledger.setClosed(false);
    }
}
