package io.raftify.docs.journals;

import io.raftify.replication.journal.JdbcJournalReceiver;
import io.raftify.replication.journal.Journal.Position;
import java.util.List;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The page's procedures for a journal and a database that no longer match. */
class Recovery {

    record Row(String position, long account, long cents, long balance) {

        Position at() {
            return Position.parse(position);
        }

        Posting posting() {
            return new Posting(account, cents, balance);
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
            ledger.adopt(from, rows.getLast().at(), newer, null);
        }
        Position stored = table.position();
        Position last = postings.lastPosition();
        if (!stored.equals(last) && stored.number() >= last.number()) {
            throw new IllegalStateException("The histories differ.");
        }
    }

    private List<Row> nextRows() {
        return jdbc.sql("""
                SELECT * FROM (
                    SELECT *, sum(octet_length(postings::text)) OVER (ORDER BY number) AS bytes
                    FROM postings WHERE number > :last ORDER BY number LIMIT 1000) AS page
                WHERE bytes <= 100000 OR number = :last + 1 ORDER BY number
                """)
                .param("last", postings.lastNumber())
                .query(Row.class)
                .list();
    }

    private Position storedPositionOf(long number) {
        String sql = "SELECT * FROM postings WHERE number = ?";
        return number == 0
                ? Position.START
                : jdbc.sql(sql).param(number).query(Row.class).single().at();
    }

    void importIntoNewCluster() {
        jdbc.sql("SELECT * FROM balances")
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
            jdbc.sql("DELETE FROM postings; DELETE FROM balances").update();
            ledger.balances()
                    .forEach((account, cents) -> jdbc.sql("INSERT INTO balances VALUES (?, ?)")
                            .params(account, cents)
                            .update());
            jdbc.sql("INSERT INTO postings VALUES (?, ?, 0, 0, 0)")
                    .params(last.number(), last.toString())
                    .update();
        });
        ledger.setClosed(false);
    }
}
