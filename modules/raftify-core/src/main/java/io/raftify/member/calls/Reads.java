package io.raftify.member.calls;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftify.member.apply.AppliedIndex;
import io.raftify.member.apply.ApplyParts;
import io.raftify.member.apply.Parking;
import io.raftify.member.common.FailStop;
import io.raftify.member.common.KnownLeader;
import io.raftify.member.common.MemberCall;
import io.raftify.member.common.MemberContext;
import io.raftify.member.consensus.Consensus;
import io.raftify.member.wire.ReadAnswer;
import io.raftify.node.RaftNodeSettings;
import io.raftify.node.ReadBound;
import io.raftify.node.ReadUnavailableException;
import io.raftify.seam.CallReferee;
import io.raftify.transport.MemberTransport;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Linearizable reads by read index (thesis, section 6.4): the leader notes its commit index, hears from a quorum that
 * it still leads, and the reader waits until it has applied that far. Which reads share a round is up to {@link ReadRounds}. A
 * round that fails is made again until the deadline: asking twice cannot do harm.
 *
 * <p>Beside them, reads that want less: by the leader's lease, bounded in age, or of what was seen elsewhere.
 */
public final class Reads {

    /** Joins a round for its heartbeats alone. If the round fails, the regular heartbeats take its place. */
    private static final ReadRounds.Waiter HEARTBEATS = new ReadRounds.Waiter() {
        @Override
        public boolean isFollower() {
            return true;
        }

        @Override
        public void index(long index, long askedAt) {}

        @Override
        public void failed(String reason) {}
    };

    private final String self;
    private final Consensus consensus;
    private final MemberTransport transport;
    private final FailStop failStop;
    private final Parking parking;
    private final AppliedIndex applied;
    private final CallReferee referee;
    private final KnownLeader leaderKnown;
    private final LongSupplier engineApplied;
    private final Executor asking;
    private final AtomicBoolean engineAsked = new AtomicBoolean();
    private final LostMajority lostMajority;
    private final Pending pending;
    private final PendingGate gate;
    private final Duration electionTimeout;
    private final ReadRounds rounds;
    private final ReadRounds leaseRounds;
    private final LastSync lastSync = new LastSync();

    /** @param asking asks the engine, which keeps callers waiting while it stores a term */
    Reads(
            MemberContext context,
            Consensus consensus,
            ApplyParts apply,
            Executor asking,
            LostMajority lostMajority,
            Pending pending) {
        RaftNodeSettings settings = context.settings();
        this.self = settings.nodeId();
        this.consensus = consensus;
        this.transport = context.transport();
        this.failStop = context.failStop();
        this.parking = apply.parking();
        this.applied = apply.applied();
        this.referee = apply.applier().referee();
        this.leaderKnown = context.leader();
        this.engineApplied = () -> apply.engineApplied(consensus);
        this.asking = asking;
        this.lostMajority = lostMajority;
        this.pending = pending;
        this.gate = new PendingGate(settings.maxPendingProposals(), Long.MAX_VALUE);
        this.electionTimeout = settings.electionTimeout();
        this.rounds = newRounds(false);
        this.leaseRounds = newRounds(true);
    }

    private ReadRounds newRounds(boolean byLease) {
        return new ReadRounds(
                answer -> ask(leaderKnown.get(), byLease, answer),
                answer -> askDirectly(byLease, answer),
                asking,
                pending,
                leaderKnown,
                electionTimeout);
    }

    ReadRounds rounds() {
        return rounds;
    }

    private boolean askDirectly(boolean byLease, Consensus.ReadIndex answer) {
        String leader = leaderKnown.get();
        if (self.equals(leader)) {
            // Only the engine's heartbeats start a lease.
            return !byLease && consensus.tryConfirm(answer);
        }
        ask(leader, byLease, answer);
        return true;
    }

    private void ask(@Nullable String leader, boolean byLease, Consensus.ReadIndex answer) {
        if (leader == null) {
            answer.failed("no leader is known");
        } else if (leader.equals(self)) {
            consensus.confirm(byLease, answer);
        } else {
            int kind = byLease ? MemberCall.READ_BY_LEASE : MemberCall.READ;
            transport.call(leader, kind, ByteString.EMPTY, electionTimeout, (index, failure) -> {
                try {
                    if (index != null) {
                        ReadAnswer read = ReadAnswer.parseFrom(index);
                        referee.leaderAnswered(read.getNote().toByteArray());
                        answer.confirmed(read.getIndex());
                    } else {
                        answer.failed(failure != null ? failure.message() : "no answer");
                    }
                } catch (InvalidProtocolBufferException unreadable) {
                    answer.failed("the answer of " + leader + " could not be read: " + unreadable.getMessage());
                }
            });
        }
    }

    /** Makes the engine send heartbeats, which carry the commit index. Does not block. */
    public void sendHeartbeats() {
        rounds.join(HEARTBEATS);
    }

    /** Another member asks, because it believes that this one leads. Does not block. */
    public void receive(boolean byLease, MemberTransport.Responder responder) {
        String refusal = failStop.refusal();
        if (refusal != null) {
            responder.refuse(refusal);
            return;
        }
        if (!self.equals(leaderKnown.get())) {
            // Not passed on: the other member gets to know the leader as soon as this one does.
            responder.refuse("the member asked does not lead");
            return;
        }
        // The note comes first. An answer that it no longer covers then has its note in the log, before the index.
        ReadAnswer.Builder noted = ReadAnswer.newBuilder().setNote(ByteString.copyFrom(referee.note()));
        long leased = byLease ? consensus.leasedIndex() : -1;
        if (leased >= 0) {
            responder.answer(noted.setIndex(leased).build().toByteString());
            return;
        }
        (byLease ? leaseRounds : rounds).join(new ReadRounds.Waiter() {
            private boolean answered;

            @Override
            public boolean isFollower() {
                return true;
            }

            @Override
            public synchronized void index(long index, long askedAt) {
                if (!answered) {
                    answered = true;
                    responder.answer(noted.setIndex(index).build().toByteString());
                }
            }

            @Override
            public synchronized void failed(String reason) {
                if (!answered) {
                    answered = true;
                    responder.refuse(reason);
                }
            }
        });
    }

    public CompletableFuture<Long> readIndex(Duration timeout) {
        return begin(new RoundRead(rounds, timeout));
    }

    public CompletableFuture<Long> leaseReadIndex(Duration timeout) {
        long leased = consensus.leasedIndex();
        if (leased >= 0 && applied.known() >= leased && refusal() == null) {
            return CompletableFuture.completedFuture(leased);
        }
        return begin(new RoundRead(leaseRounds, timeout));
    }

    public CompletableFuture<Long> boundedReadIndex(ReadBound bound, Duration timeout) {
        Duration maxLag = bound.maxLag();
        if (maxLag != null && bound.maxLagEntries() < 0 && lastSync.within(maxLag) && refusal() == null) {
            if (lastSync.refreshDue(maxLag)) {
                // So that the next ones need not wait either; what becomes of it shows in lastSync alone.
                CompletableFuture<Long> unused = readIndex(maxLag);
            }
            return CompletableFuture.completedFuture(applied.known());
        }
        // A round that takes longer than the lag allowed proves nothing that would be of use.
        Duration patience = maxLag != null ? maxLag : electionTimeout;
        return begin(new BoundedRead(bound, patience.compareTo(timeout) < 0 ? patience : timeout));
    }

    public CompletableFuture<Long> awaitApplied(long index, Duration timeout) {
        long known = applied.known();
        return known >= index && failStop.refusal() == null
                ? CompletableFuture.completedFuture(known)
                : begin(new AppliedRead(index, timeout));
    }

    private @Nullable String refusal() {
        String refusal = failStop.refusal();
        return refusal != null ? refusal : parking.lastingRefusal();
    }

    private CompletableFuture<Long> begin(Read read) {
        if (!gate.enter(0)) {
            return CompletableFuture.failedFuture(
                    new ReadUnavailableException("Not read: too many reads wait on this member: " + gate + "."));
        }
        pending.add(read);
        read.future.whenComplete((index, failure) -> {
            gate.leave(0);
            read.ended();
        });
        String refusal = failStop.refusal();
        if (refusal != null) {
            read.fail(refusal);
        } else {
            read.begin();
        }
        return read.future;
    }

    /** Only the engine knows of entries that are no commands, such as the one by which a new leader begins its term. */
    private void askEngine() {
        if (engineAsked.compareAndSet(false, true)) {
            try {
                asking.execute(() -> {
                    engineAsked.set(false);
                    applied.reached(engineApplied.getAsLong());
                });
            } catch (RejectedExecutionException closing) {
                engineAsked.set(false);
            }
        }
    }

    /** One read of a caller, from call to end; ends by its deadline. */
    private abstract class Read implements Pending.Waiter {

        private final CompletableFuture<Long> future = new CompletableFuture<>();
        private final Duration timeout;
        private final long begun = System.nanoTime();
        private final long deadline;
        private volatile AppliedIndex.@Nullable Wait wait;
        private volatile String lastReason = "no answer yet";

        Read(Duration timeout) {
            this.timeout = timeout;
            this.deadline = begun + timeout.toNanos();
        }

        /** Does not block. */
        abstract void begin();

        /** What the caller is told. */
        abstract String failure(String reason);

        final void complete(long index) {
            future.complete(index);
        }

        final void fail(String reason) {
            if (!future.isDone()) {
                future.completeExceptionally(new ReadUnavailableException(failure(reason)));
            }
        }

        /** Why it is not done yet, for the case that nothing else happens before the deadline. */
        final void waitsFor(String reason) {
            lastReason = reason;
        }

        final void awaitApplied(long index, Runnable then) {
            if (applied.known() >= index) {
                then.run();
                return;
            }
            waitsFor("this member has applied " + applied.known() + " of " + index + " entries");
            wait = applied.await(index, then);
            parking.awaited();
            if (future.isDone()) {
                ended();
            }
        }

        @Override
        public void look(long now) {
            if (now - deadline >= 0) {
                fail("the deadline of " + timeout.toMillis() + " ms passed; last reason: " + lastReason);
            } else if (wait != null) {
                askEngine();
            }
        }

        @Override
        public void stopped(String why) {
            fail("this member stopped: " + why);
        }

        void ended() {
            pending.remove(this);
            AppliedIndex.Wait waited = wait;
            if (waited != null) {
                applied.end(waited);
            }
        }
    }

    /** Asks in a round, and waits until this member has applied what came out of it. */
    private class RoundRead extends Read implements ReadRounds.Waiter {

        private final ReadRounds joined;
        private volatile boolean failed;

        RoundRead(ReadRounds joined, Duration timeout) {
            super(timeout);
            this.joined = joined;
        }

        @Override
        final void begin() {
            String refusal = refusal();
            if (refusal != null) {
                fail(refusal);
            } else {
                joined.join(this);
            }
        }

        @Override
        public void index(long index, long askedAt) {
            awaitApplied(index, () -> {
                if (joined == rounds) {
                    // Not after a lease: how old a state is must not depend on clocks of others.
                    lastSync.reached(askedAt);
                }
                complete(index);
            });
        }

        @Override
        public void failed(String reason) {
            waitsFor(reason);
            failed = true;
        }

        @Override
        public void look(long now) {
            String refusal = refusal();
            String alone = lostMajority.refusal(super.begun, now);
            if (refusal != null) {
                fail(refusal);
            } else if (alone != null && super.wait == null) {
                fail(alone);
            } else if (failed) {
                failed = false;
                begin();
            }
            super.look(now);
        }

        @Override
        void ended() {
            super.ended();
            joined.leave(this);
        }

        @Override
        String failure(String reason) {
            return "No linearizable read could be made: " + reason + ".";
        }
    }

    private final class BoundedRead extends RoundRead {

        private final ReadBound bound;
        private volatile long committed;

        BoundedRead(ReadBound bound, Duration patience) {
            super(rounds, patience);
            this.bound = bound;
        }

        @Override
        public void index(long index, long askedAt) {
            committed = index;
            Duration maxLag = bound.maxLag();
            boolean recentEnough = maxLag == null || lastSync.within(maxLag);
            // With both bounds, being that recent is proven by an earlier round, or by having all of this one.
            long allowed = bound.maxLagEntries() < 0 ? index : bound.maxLagEntries();
            long wanted = recentEnough ? index - allowed : index;
            awaitApplied(wanted, () -> {
                if (wanted >= index) {
                    lastSync.reached(askedAt);
                }
                if (maxLag == null || lastSync.within(maxLag)) {
                    complete(applied.known());
                } else {
                    fail("it took longer to find out");
                }
            });
        }

        @Override
        String failure(String reason) {
            long known = applied.known();
            return "This member's state may be older than the allowed " + bound + ": it was level with the leader "
                    + lastSync + (committed > known ? ", and is " + (committed - known) + " entries behind now" : "")
                    + "; " + reason + ".";
        }
    }

    private final class AppliedRead extends Read {

        private final long index;

        AppliedRead(long index, Duration timeout) {
            super(timeout);
            this.index = index;
        }

        @Override
        void begin() {
            awaitApplied(index, () -> complete(applied.known()));
        }

        @Override
        public void look(long now) {
            String refusal = parking.lastingRefusal();
            if (refusal != null && parking.standsBy()) {
                fail(refusal);
            }
            super.look(now);
        }

        @Override
        String failure(String reason) {
            return "This member has not applied entry " + index + " yet, which the caller has seen, but "
                    + applied.known() + ": " + reason + ".";
        }
    }
}
