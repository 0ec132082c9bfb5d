package io.raftify.benchmarks.contender;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * What this machine gives at best. A write is one append to a file that is large enough already, of as many entries as are in flight, and one
 * sync, while the two other members do the same: no network, no engine. A read is one round trip of a payload over a gRPC stream to the next
 * member.
 */
final class Floor implements Member {

    private static final int FILE_BYTES = 64 << 20;

    private final Seat seat;
    private @Nullable FileChannel log;
    private @Nullable Echo echo;

    Floor(Seat seat) {
        this.seat = seat;
    }

    @Override
    public void start() throws Exception {
        Files.createDirectories(seat.directory());
        log = FileChannel.open(seat.directory().resolve("log"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        log.write(ByteBuffer.allocate(FILE_BYTES), 0);
        log.force(true);
        int neighbour = (seat.index() + 1) % Seat.MEMBERS;
        echo = new Echo(seat.port(seat.index(), 0), Seat.HOST, seat.port(neighbour, 0));
    }

    @Override
    public boolean leading() {
        return seat.index() == 0;
    }

    @Override
    public Measurement measure(Cell cell, Duration warmUp, Duration time) throws Exception {
        return switch (cell.operation()) {
            case WRITE -> commits(cell, warmUp, time);
            case READ_ON_LEADER -> new LoadLoop(this, cell, warmUp, time).run();
            case WRITE_ON_FOLLOWER, READ_ON_FOLLOWER, READ_LOCAL, MIXED, LOCK_SEPARATE, LOCK_CONTENDED, LOCK_SPREAD ->
                Measurement.notOffered("the floor has commits and round trips only");
        };
    }

    private Measurement commits(Cell cell, Duration warmUp, Duration time) throws IOException {
        Histogram latencies = new Histogram(3);
        ByteBuffer batch = ByteBuffer.allocateDirect(cell.inFlight() * cell.payload());
        long warmUntil = System.nanoTime() + warmUp.toNanos();
        long end = warmUntil + time.toNanos();
        long entries = 0;
        while (true) {
            long begin = System.nanoTime();
            append(batch.clear());
            long now = System.nanoTime();
            if (now >= end) {
                return new Measurement(latencies, time.toNanos() / 1e9, entries, 0, 0, null);
            }
            if (now >= warmUntil) {
                latencies.recordValue(now - begin);
                entries += cell.inFlight();
            }
        }
    }

    private void append(ByteBuffer batch) throws IOException {
        FileChannel file = Objects.requireNonNull(log, "not started");
        if (file.position() + batch.remaining() > FILE_BYTES) {
            file.position(0);
        }
        file.write(batch);
        file.force(false);
    }

    @Override
    public CompletableFuture<?> write(byte[] value) {
        throw new UnsupportedOperationException("measured as whole commits");
    }

    @Override
    public CompletableFuture<?> read() {
        return Objects.requireNonNull(echo, "not started").roundTrip(new byte[16]);
    }

    @Override
    public CompletableFuture<?> localRead() {
        throw new UnsupportedOperationException("the floor has no state");
    }

    @Override
    public void close() throws IOException {
        if (echo != null) {
            echo.close();
        }
        if (log != null) {
            log.close();
        }
    }
}
