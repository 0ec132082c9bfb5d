package io.raftify.docs.journals;

import io.raftify.replication.journal.Journal.Entry;
import java.util.ArrayList;
import java.util.List;
import org.springframework.dao.DataIntegrityViolationException;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

/** Sets the commands aside that the database rejects. */
class RejectingTable extends PostingsTable {

    private final TransactionTemplate savepoint;

    RejectingTable(Postings postings, PlatformTransactionManager transactions, JdbcClient jdbc) {
        super(postings, transactions, jdbc);
        savepoint = new TransactionTemplate(transactions);
        savepoint.setPropagationBehavior(TransactionDefinition.PROPAGATION_NESTED);
    }

    @Override
    protected void insert(List<Entry<Posting>> entries) {
        List<Entry<Posting>> command = new ArrayList<>();
        for (Entry<Posting> entry : entries) {
            command.add(entry);
            if (entry.endsCommand()) {
                insertOrReject(List.copyOf(command));
                command.clear();
            }
        }
    }

    private void insertOrReject(List<Entry<Posting>> command) {
        try {
            savepoint.executeWithoutResult(status -> super.insert(command));
        } catch (DataIntegrityViolationException rejected) {
            command.forEach(entry -> write("rejects", entry));
        }
    }
}
