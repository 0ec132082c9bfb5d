package io.raftify.member.standby;

import io.raftify.member.apply.Adoption;
import io.raftify.member.apply.Applier;
import io.raftify.member.apply.Parking;
import io.raftify.member.consensus.Consensus;
import io.raftify.member.wire.CopyHeader;
import io.raftify.member.wire.StandbyRequest;
import io.raftify.node.PeerTables;
import io.raftify.node.StateTables;
import io.raftify.node.StoredSnapshot;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One copy of a peer's state. A large copy is followed by {@linkplain CopyRounds rounds} with the changes that the peer has made meanwhile.
 * Each round is an ordinary request for a copy, so a peer of an earlier release answers it too. Used by one thread.
 */
final class RunningCopy {

    private static final Logger log = LoggerFactory.getLogger(RunningCopy.class);

    private static final Duration LOG_TIMEOUT = Duration.ofSeconds(10);

    /** Gives a broken connection the time to return. */
    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofMillis(500);

    /** The member that copies. */
    interface Member {

        Conversation converse();

        boolean isClosed();

        void requireRunning() throws IOException;
    }

    /** The result of a round that has not failed. */
    private enum Round {
        APPLIED,
        /** It would copy a large table whole for the second time, so the rounds cannot shrink. Nothing has changed. */
        NEEDS_WHOLE_TABLE
    }

    private final String peer;
    private final Member member;
    private final Consensus consensus;
    private final Applier applier;
    private final CopyTraffic traffic;
    private final long began = System.nanoTime();

    /** The entry of the last state that was put in place; 0 before the first. */
    private long index;

    RunningCopy(String peer, Member member, Consensus consensus, Applier applier, CopyTraffic traffic) {
        this.peer = peer;
        this.member = member;
        this.consensus = consensus;
        this.applier = applier;
        this.traffic = traffic;
    }

    void replace(Parking.Parked stopped) throws IOException {
        long base = Math.min(stopped.appliedIndex(), applier.referee().faithfulThrough());
        try (Offer offer = open(base);
                Adoption adoption = applier.adopt(stopped, offer.header.getIndex())) {
            adoption.replace(offer.header.getIndex(), offer::state);
            try {
                offer.applied();
                traffic.beginRounds(Duration.ofNanos(System.nanoTime() - began));
                fetchRounds(adoption);
            } catch (RuntimeException | Error halfway) {
                throw adoption.fail(halfway);
            }
            adoption.finish();
        }
    }

    /** A round that fails changes nothing, so the member can always continue with the state that it has. */
    private void fetchRounds(Adoption adoption) {
        CopyRounds rounds = new CopyRounds(traffic.size());
        while (rounds.isAnotherDue() && !member.isClosed()) {
            long before = traffic.fetched();
            try (Offer offer = open(index)) {
                if (applyRound(adoption, offer) == Round.NEEDS_WHOLE_TABLE) {
                    log.info("The copy ends without the latest changes, because {} no longer knows all of them", peer);
                    return;
                }
                boolean hadNewWholeTable = offer.applied();
                long fetched = traffic.fetched() - before;
                rounds.completed(fetched, hadNewWholeTable);
                log.info("Copied another {} KiB of rows that {} has changed meanwhile", fetched >> 10, peer);
            } catch (IOException | RuntimeException unchanged) {
                rounds.failed();
                log.info("A round of the copy from {} has failed: {}", peer, unchanged.toString());
                LockSupport.parkNanos(PAUSE_AFTER_FAILURE.toNanos());
            }
        }
    }

    private Round applyRound(Adoption adoption, Offer offer) throws IOException {
        if (traffic.needsWholeAgain(offer.header)) {
            return Round.NEEDS_WHOLE_TABLE;
        }
        try {
            adoption.replace(offer.header.getIndex(), offer::state);
            return Round.APPLIED;
        } catch (RemoteTables.UnusableChangesException unusable) {
            return Round.NEEDS_WHOLE_TABLE;
        }
    }

    /** Fetches the heap state, and waits until this member's log has reached it. */
    private Offer open(long base) throws IOException {
        member.requireRunning();
        StandbyRequest.Open.Builder open = StandbyRequest.Open.newBuilder()
                .setAtLeast(Math.max(applier.seenIndex(), applier.snapshotIndex() + 1))
                .setBase(base);
        Offer offer = new Offer(base);
        try (InputStream reply =
                offer.conversation.request(StandbyRequest.newBuilder().setOpen(open))) {
            offer.header = CopyHeader.parseDelimitedFrom(reply);
            try (OutputStream out = Files.newOutputStream(offer.heap)) {
                reply.transferTo(out);
            }
            // Otherwise the engine could still install an older snapshot, or give the state machine an entry that the
            // copy includes.
            Polling.until(
                    LOG_TIMEOUT,
                    "this member's log is behind",
                    () -> member.isClosed() || consensus.givenIndex() >= offer.header.getIndex());
            member.requireRunning();
            return offer;
        } catch (IOException | RuntimeException | Error failed) {
            offer.close();
            throw failed;
        }
    }

    /** The peer's state at one entry. */
    private final class Offer implements AutoCloseable {

        private final long base;
        private final Path heap = applier.checkpoints().tables().createTemporaryFile();
        private final Conversation conversation = member.converse();
        private CopyHeader header = CopyHeader.getDefaultInstance();
        private @Nullable RemoteTables remote;
        private boolean closed;

        Offer(long base) throws IOException {
            this.base = base;
        }

        /** No table may change from this call until the state is put in place. */
        StoredSnapshot state() {
            RemoteTables tables =
                    new RemoteTables(conversation, header, applier.checkpoints(), base, traffic, index != 0);
            remote = tables;
            return new Copy(heap, applier.checkpoints().tables().current(), tables);
        }

        /** The state is in place. Returns whether a large table was copied whole for the first time. */
        boolean applied() {
            index = header.getIndex();
            close();
            return traffic.addWhole(Objects.requireNonNull(remote).largeWholeTables());
        }

        @Override
        public void close() {
            if (closed) {
                return;
            }
            closed = true;
            conversation.close();
            delete(heap);
            if (remote != null) {
                remote.temporaryFiles().forEach(RunningCopy::delete);
            }
        }
    }

    private static void delete(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException failed) {
            log.warn("Could not delete a temporary file: {}. The next start deletes it.", failed.toString());
        }
    }

    private record Copy(Path heap, StateTables tables, PeerTables peerTables) implements StoredSnapshot {
        @Override
        public InputStream open() throws IOException {
            return new BufferedInputStream(Files.newInputStream(heap));
        }
    }
}
