package io.raftify.replication.graph;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;

/** What writes a value closes and flushes what it writes to, but more follows. */
final class Unclosable extends FilterOutputStream {

    private long count;

    Unclosable(OutputStream out) {
        super(out);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        out.write(bytes, offset, length);
        count += length;
    }

    /** The bytes that were written as arrays, as a generator does. */
    long count() {
        return count;
    }

    @Override
    public void flush() {
        // There is more to come.
    }

    @Override
    public void close() {
        // There is more to come.
    }
}
