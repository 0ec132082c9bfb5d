package io.raftify.docs.journals;

import io.raftify.replication.journal.Journal;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.stereotype.Component;

@ConditionalOnProperty("ledger.url")
@Component("postings")
class Postings extends Journal<Posting> {}
