package io.raftify.docs.journals;

import io.raftify.replication.journal.JdbcJournalReceiver;
import io.raftify.replication.journal.Journal.Entry;
import java.util.List;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Component;
import org.springframework.transaction.PlatformTransactionManager;

@ConditionalOnBooleanProperty("ledger.plain-receiver")
@Component
class PostingsTable extends JdbcJournalReceiver<Posting> {

    final JdbcClient jdbc;

    PostingsTable(Postings postings, PlatformTransactionManager transactions, JdbcClient jdbc) {
        super(postings, "postings", transactions);
        this.jdbc = jdbc;
    }

    @Override
    protected void insert(List<Entry<Posting>> entries) {
        for (Entry<Posting> entry : entries) {
            write("postings", entry);
            jdbc.sql("""
                    INSERT INTO balances VALUES (:account, :cents)
                    ON CONFLICT (account) DO UPDATE SET cents = balances.cents + :cents
                    """).paramSource(entry.value()).update();
        }
    }

    void write(String table, Entry<Posting> entry) {
        jdbc.sql("INSERT INTO " + table + " VALUES (?, ?, ?, ?, ?)")
                .params(entry.position().number(), entry.position().toString(), entry.endsCommand())
                .params(entry.value().account(), entry.value().cents())
                .update();
    }
}
