package io.raftify.docs.moving;

import io.raftify.replication.journal.JdbcJournalReceiver;
import io.raftify.replication.journal.Journal.Entry;
import jakarta.persistence.EntityManager;
import java.util.List;
import org.springframework.transaction.PlatformTransactionManager;

class PostingTable extends JdbcJournalReceiver<Posting> {

    private final EntityManager entities;

    PostingTable(Postings postings, PlatformTransactionManager transactions, EntityManager entities) {
        super(postings, "postings", transactions);
        this.entities = entities;
    }

    @Override
    protected void insert(List<Entry<Posting>> entries) {
        for (Entry<Posting> entry : entries) {
            entities.persist(new PostingRow(entry));
            entities.find(AccountRow.class, entry.value().account()).cents +=
                    entry.value().cents();
        }
    }
}
