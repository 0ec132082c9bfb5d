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

    private final JdbcClient jdbc;

    PostingsTable(Postings postings, PlatformTransactionManager transactions, JdbcClient jdbc) {
        super(postings, "postings", transactions);
        this.jdbc = jdbc;
    }

    @Override
    protected void insert(List<Entry<Posting>> entries) {
        for (Entry<Posting> entry : entries) {
            Posting posting = entry.value();
            jdbc.sql("INSERT INTO postings VALUES (?, ?, ?, ?, ?)")
                    .params(entry.position().number(), entry.position().toString())
                    .params(posting.account(), posting.cents(), posting.balance())
                    .update();
            jdbc.sql("""
                    INSERT INTO balances VALUES (:account, :balance)
                    ON CONFLICT (account) DO UPDATE SET cents = :balance
                    """).paramSource(posting).update();
        }
    }
}
