package com.example.ledger;

import com.example.ledger.Postings.Posting;
import io.raftify.replication.journal.Journal;
import io.raftify.replication.journal.Journal.Batch;
import io.raftify.replication.journal.Journal.Position;
import io.raftify.replication.journal.JournalReceiver;
import java.time.Duration;
import org.springframework.util.function.ThrowingConsumer;

class BooksReceiver implements JournalReceiver<Posting> {

    static final Duration KEEP = Duration.ofHours(1);
    static final long MAX_UNSENT = 5_000;

    static volatile Books books = new Books();

    /** Whether {@link #position} answers. */
    static volatile boolean reachable = true;

    /** What {@link #store} does. */
    static volatile ThrowingConsumer<Batch<Posting>> storing = batch -> books.store(batch);

    private final Postings postings;

    BooksReceiver(Postings postings) {
        this.postings = postings;
    }

    /** Gives a test new books that work. */
    static Books reset() {
        books = new Books();
        repair();
        return books;
    }

    static void breakDown() {
        storing = batch -> {
            throw new IllegalStateException("The database is down.");
        };
    }

    static void repair() {
        reachable = true;
        storing = batch -> books.store(batch);
    }

    @Override
    public Journal<Posting> journal() {
        return postings;
    }

    @Override
    public Position position() {
        if (!reachable) {
            throw new IllegalStateException("The database cannot be reached.");
        }
        return books.position();
    }

    @Override
    public void store(Batch<Posting> batch) throws Exception {
        storing.acceptWithException(batch);
    }

    @Override
    public Duration keep() {
        return KEEP;
    }

    @Override
    public long maxUnsent() {
        return MAX_UNSENT;
    }
}
