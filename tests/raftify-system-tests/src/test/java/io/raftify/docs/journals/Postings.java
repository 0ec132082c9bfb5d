package io.raftify.docs.journals;

import io.raftify.replication.journal.Journal;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.stereotype.Component;

@ConditionalOnProperty("ledger.url")
/** Its {@link JdbcJournalReceiver} gets each {@link Entry} with a {@link Position}. */
@Component("postings")
class Postings extends Journal<Posting> {}
