package com.example.ledger;

import com.example.ledger.Postings.Posting;
import io.raftify.replication.journal.Journal.Batch;
import io.raftify.replication.journal.Journal.Entry;
import io.raftify.replication.journal.Journal.Position;
import java.util.ArrayList;
import java.util.List;

/** A transactional store in the heap, which all members of a test share. Thread-safe. */
final class Books {

    private final List<Batch<Posting>> batches = new ArrayList<>();
    private Position position = Position.START;

    synchronized Position position() {
        return position;
    }

    synchronized void store(Batch<Posting> batch) {
        if (!position.equals(batch.from())) {
            throw new IllegalStateException("The position is no longer " + batch.from() + ".");
        }
        batches.add(batch);
        position = batch.to();
    }

    /** Goes back to the state after that many batches. */
    synchronized void restore(int count) {
        batches.subList(count, batches.size()).clear();
        position = count == 0 ? Position.START : batches.get(count - 1).to();
    }

    /** Starts again at this position, without entries. */
    synchronized void rebuildAt(Position start) {
        batches.clear();
        position = start;
    }

    synchronized List<Batch<Posting>> batches() {
        return List.copyOf(batches);
    }

    List<Entry<Posting>> entries() {
        return batches().stream().flatMap(batch -> batch.entries().stream()).toList();
    }

    List<Posting> postings() {
        return entries().stream().map(Entry::value).toList();
    }
}
