package io.raftify.cli.migration;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.function.Consumer;

/** Reports each step of a migration, and its position at intervals. */
public final class Progress {

    private final Consumer<String> lines;
    private final long intervalNanos;
    private long reportedAt = System.nanoTime();

    public Progress(Consumer<String> lines, Duration interval) {
        this.lines = lines;
        this.intervalNanos = interval.toNanos();
    }

    void step(String line) {
        reportedAt = System.nanoTime();
        lines.accept(line);
    }

    void position(long done, long total, String unit) {
        if (System.nanoTime() - reportedAt >= intervalNanos) {
            step("  " + Math.min(done, total) + " of " + total + " " + unit);
        }
    }

    /** Reports the bytes written to a stream. */
    OutputStream counting(OutputStream target, long total) {
        return new FilterOutputStream(target) {
            private long done;

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                out.write(bytes, offset, length);
                done += length;
                position(done, total, "bytes");
            }
        };
    }
}
