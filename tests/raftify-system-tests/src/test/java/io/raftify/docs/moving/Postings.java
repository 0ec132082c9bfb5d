package io.raftify.docs.moving;

import io.raftify.replication.journal.Journal;

class Postings extends Journal<Change> {}
