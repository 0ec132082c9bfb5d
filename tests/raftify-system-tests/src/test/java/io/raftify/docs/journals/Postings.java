package io.raftify.docs.journals;

import io.raftify.replication.journal.JdbcJournalReceiver;
import io.raftify.replication.journal.Journal;
import io.raftify.replication.journal.Journal.Entry;
import io.raftify.replication.journal.Journal.Position;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.stereotype.Component;

/** Its {@link JdbcJournalReceiver} gets each {@link Entry} with a {@link Position}. */
@ConditionalOnProperty("ledger.url")
@Component("postings")
class Postings extends Journal<Posting> {}
