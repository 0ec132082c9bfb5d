package io.raftify.replication.deploy;

import io.raftify.node.Standby;
import io.raftify.replication.divergence.Checkpoints;
import io.raftify.replication.divergence.PeerVersions;
import io.raftify.replication.divergence.Verification;
import io.raftify.replication.wire.Checkpoint;
import io.raftify.replication.wire.PeerQuestion;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies the effects of another build's commands for the queries that wait. A log entry makes all members take a digest, and this member
 * applies nothing further until it has compared its own with the leader's and the queries have started. Thread-safe.
 */
final class Confirmation {

    private static final Logger log = LoggerFactory.getLogger(Confirmation.class);

    private static final Duration DIGEST_TIMEOUT = Duration.ofSeconds(5);
    private static final long START_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long POLL_NANOS = TimeUnit.MICROSECONDS.toNanos(200);

    private final Supplier<Standby.Host> host;
    private final Verification verification;
    private final Checkpoints checkpoints;
    private final PeerVersions versions;
    private final LocalState state;
    private final AtomicLong arrived = new AtomicLong();
    private final AtomicLong left = new AtomicLong();
    private volatile boolean wanted;
    private volatile long nextUnawaited = System.nanoTime();

    Confirmation(
            Supplier<Standby.Host> host,
            Verification verification,
            Checkpoints checkpoints,
            PeerVersions versions,
            LocalState state) {
        this.host = host;
        this.verification = verification;
        this.checkpoints = checkpoints;
        this.versions = versions;
        this.state = state;
    }

    /** Registers a query. The returned action, which may run more than once, says that it holds the state lock or has given up. */
    Runnable enter() {
        arrived.incrementAndGet();
        AtomicBoolean done = new AtomicBoolean();
        return () -> {
            if (!done.getAndSet(true)) {
                left.incrementAndGet();
            }
        };
    }

    void request() {
        if (verification.hasForeignDoubt()
                && verification.contradiction() == null
                && !host.get().self().equals(host.get().leader())) {
            wanted = true;
            var unused = verification.request(true);
        }
    }

    /** As {@link #request}, within about a tenth of the time. */
    void requestIfCheap() {
        if (System.nanoTime() - nextUnawaited >= 0) {
            request();
        }
    }

    /** Called on the apply thread. */
    void atComparison() {
        Standby.Host now = host.get();
        String leader = now.leader();
        if (!wanted
                || leader == null
                || leader.equals(now.self())
                || !verification.hasForeignDoubt()
                || verification.contradiction() != null) {
            return;
        }
        long start = System.nanoTime();
        compareWith(leader);
        nextUnawaited = start + 10 * (System.nanoTime() - start);
        if (!verification.hasForeignDoubt()) {
            wanted = false;
            long waiting = arrived.get();
            long deadline = System.nanoTime() + START_NANOS;
            while (left.get() < waiting && System.nanoTime() - deadline < 0) {
                LockSupport.parkNanos(POLL_NANOS);
            }
        }
    }

    /** Spares the queries that wait for a doubt within one build the exchange of announcements. Called on the apply thread. */
    void compareWithLeader() {
        String leader = host.get().leader();
        if (leader != null && !leader.equals(host.get().self())) {
            compareWith(leader);
        }
    }

    /** Returns whether the peer has had a verified digest of the current state. */
    boolean compareWith(String peer) {
        long index = state.lastCommand();
        try {
            state.takeDigest();
            byte[] theirs = host.get()
                    .ask(
                            peer,
                            PeerQuestion.newBuilder()
                                    .setDigestsAt(index)
                                    .build()
                                    .toByteArray(),
                            DIGEST_TIMEOUT);
            Set<String> fields = versions.differences(digestsAt(index), peer, Checkpoint.parseFrom(theirs));
            if (fields != null) {
                verification.compared(index, peer, fields);
            }
            return fields != null;
        } catch (IOException failed) {
            log.debug("The state after entry {} was not compared with that of {}", index, peer, failed);
            return false;
        }
    }

    /** For a peer. */
    Checkpoint verifiedDigestsAt(long index) throws IOException {
        if (state.lastCommand() < index) {
            throw new IOException("it has not applied that entry");
        }
        if (verification.isSuspect() || index < verification.votesFrom() || state.refusal() != null) {
            throw new IOException("its state is not verified");
        }
        return digestsAt(index);
    }

    private Checkpoint digestsAt(long index) throws IOException {
        long deadline = System.nanoTime() + DIGEST_TIMEOUT.toNanos();
        while (System.nanoTime() - deadline < 0) {
            // In this order, so that a digest which is finished meanwhile is found.
            if (state.lastCommand() == index) {
                state.takeDigest();
            }
            boolean coming = checkpoints.isHashing();
            Checkpoint found = checkpoints.at(index);
            if (found != null) {
                return found;
            }
            if (!coming) {
                break;
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        throw new IOException("there is no digest of that entry");
    }
}
