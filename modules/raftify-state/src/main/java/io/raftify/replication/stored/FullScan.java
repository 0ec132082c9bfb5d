package io.raftify.replication.stored;

import io.raftify.node.StateTable;
import io.raftify.node.StateTables;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collections;
import java.util.Iterator;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads a whole table, logs its progress, and checks at the end that no row was lost or changed. */
final class FullScan<T> implements Iterator<T> {

    private static final Logger log = LoggerFactory.getLogger(FullScan.class);
    private static final int BATCH = 1_024;
    private static final int ROWS_PER_REPORT = 1_000_000;

    private final String name;
    private final StateTable table;
    private final Totals expected;
    private final BiFunction<byte[], byte[], T> mapper;
    private Iterator<Map.Entry<byte[], byte[]>> batch = Collections.emptyIterator();
    private byte @Nullable [] last;
    private Totals seen = Totals.EMPTY;

    FullScan(StateTables tables, String name, Totals expected, BiFunction<byte[], byte[], T> mapper) {
        this.name = name;
        this.table = tables.table(name);
        this.expected = expected;
        this.mapper = mapper;
    }

    @Override
    public boolean hasNext() {
        if (!batch.hasNext()) {
            batch = table.scan(last, false, false, BATCH).iterator();
            if (!batch.hasNext() && !seen.equals(expected)) {
                throw new UncheckedIOException(new IOException("The table " + name + " is damaged: its " + seen.rows()
                        + " rows do not match the digest of the " + expected.rows()
                        + " that were stored. Repair this member."));
            }
        }
        return batch.hasNext();
    }

    @Override
    public T next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        Map.Entry<byte[], byte[]> row = batch.next();
        last = row.getKey();
        seen = seen.plus(row.getKey(), row.getValue());
        if (seen.rows() % ROWS_PER_REPORT == 0) {
            log.info("Read {} of {} entries of {}", seen.rows(), expected.rows(), name);
        }
        return mapper.apply(row.getKey(), row.getValue());
    }
}
