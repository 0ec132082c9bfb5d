package com.example.ledger;

import io.raftify.replication.journal.Journal;
import org.springframework.stereotype.Component;

@Component("postings")
class Postings extends Journal<Postings.Posting> {

    record Posting(long account, long cents) {}
}
