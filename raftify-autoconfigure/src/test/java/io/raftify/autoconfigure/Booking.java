package io.raftify.autoconfigure;

import io.raftify.annotation.Deterministic;
import io.raftify.annotation.IdempotencyKey;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.node.StateSnapshot;
import io.raftify.replication.StreamedState;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;

/** An application whose snapshots, digests and queries a test can slow down or break on one member. */
@NullMarked
@SpringBootConfiguration
@EnableAutoConfiguration
class Booking {

    @Bean
    Faults faults(@Value("${snapshots:WORK}") Snapshots snapshots) {
        return new Faults(snapshots);
    }

    @Bean
    Book book(@Value("${fee:0}") long fee, Faults faults) {
        return new Book(fee, faults);
    }

    enum Snapshots {
        WORK,
        FAIL,
        /** A snapshot ends only with {@link Faults#end}. */
        HANG
    }

    static class Faults {
        /** The snapshots and copies that this member has begun to write. */
        final AtomicInteger writes = new AtomicInteger();

        final CountDownLatch reportBegun = new CountDownLatch(1);
        private final CountDownLatch ended = new CountDownLatch(1);
        volatile Snapshots snapshots;
        volatile long digestError;
        volatile boolean digestFails;
        final AtomicInteger failedDigests = new AtomicInteger();

        Faults(Snapshots snapshots) {
            this.snapshots = snapshots;
        }

        void end() {
            snapshots = Snapshots.WORK;
            digestError = 0;
            digestFails = false;
            ended.countDown();
        }

        void write() throws IOException {
            writes.incrementAndGet();
            if (snapshots == Snapshots.FAIL) {
                throw new IOException("The test lets this snapshot fail");
            }
            if (snapshots == Snapshots.HANG) {
                awaitEnd();
            }
        }

        void awaitEnd() throws IOException {
            try {
                if (!ended.await(3, TimeUnit.MINUTES)) {
                    throw new IOException("The test has not ended the fault");
                }
            } catch (InterruptedException interrupted) {
                throw new InterruptedIOException();
            }
        }
    }

    static class Book implements StreamedState {
        private final long fee;
        private final Faults faults;
        private long total;

        Book(long fee, Faults faults) {
            this.fee = fee;
            this.faults = faults;
        }

        @ReplicatedCommand("book.pay")
        public long pay(@IdempotencyKey String order, long amount) {
            total += amount + fee;
            return total;
        }

        /** The result differs on every member, but the state does not. */
        @Deterministic("The test needs a clock reading that the analysis misses")
        @ReplicatedCommand("book.stamp")
        public long stamp() {
            total++;
            return System.nanoTime();
        }

        @ReplicatedCommand("book.decline")
        public void decline(@IdempotencyKey String order) {
            throw new Kiosks.Declined((int) (30 + fee));
        }

        @ReplicatedQuery
        public long total() {
            return total;
        }

        @ReplicatedQuery
        public long report() throws IOException {
            faults.reportBegun.countDown();
            faults.awaitEnd();
            return total;
        }

        @Override
        public StateSnapshot snapshot() {
            long fixed = total;
            return out -> {
                // The start checks that the initial state can be written.
                if (fixed > 0) {
                    faults.write();
                }
                out.write(bytesOf(fixed));
            };
        }

        @Override
        public void restore(InputStream in) throws IOException {
            total = new DataInputStream(in).readLong();
        }

        @Override
        public byte[] digest() {
            if (faults.digestFails) {
                faults.failedDigests.incrementAndGet();
                throw new IllegalStateException("The test lets this digest fail");
            }
            return bytesOf(total + faults.digestError);
        }

        private static byte[] bytesOf(long value) {
            return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
        }
    }
}
