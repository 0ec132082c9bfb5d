package io.raftify.docs.moving;

import io.raftify.replication.journal.JdbcJournalReceiver;
import io.raftify.replication.journal.Journal.Entry;
import jakarta.persistence.EntityManager;
import java.util.List;
import org.springframework.transaction.PlatformTransactionManager;

class PostingTable extends JdbcJournalReceiver<Change> {

    private final EntityManager entities;

    PostingTable(Postings postings, PlatformTransactionManager transactions, EntityManager entities) {
        super(postings, "postings", transactions);
        this.entities = entities;
    }

    @Override
    protected void insert(List<Entry<Change>> entries) {
        for (Entry<Change> entry : entries) {
            Change change = entry.value();
            if (change.hold() != null) {
                entities.merge(new HoldRow(change.hold()));
            }
            entities.find(AccountRow.class, change.posting().account()).cents = change.balance();
            entities.persist(new PostingRow(change.posting(), entry.position()));
        }
    }
}
