package io.raftify.member.calls;

import io.raftify.member.common.KnownLeader;
import io.raftify.member.consensus.Consensus;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Asks for a read index on behalf of all reads that wait for one. Only one question is under way at a time; a read that comes
 * meanwhile shares the next one, since the answer to a question says nothing of what was acknowledged after it was asked.
 * So reads cost at most one round at a time, however many there are; on the leader, those of other members among them.
 *
 * <p>A question that nobody answers within an election timeout, or before the leader changes, has failed, and the next one is asked.
 */
final class ReadRounds {

    /** A read that wants an index. */
    interface Waiter {

        /**
         * Every entry that was acknowledged to anybody before the waiter joined is at or before this index. May come
         * after {@link #failed}, since a late answer is as true as an early one.
         *
         * @param askedAt when the question was asked, by the monotonic clock
         */
        void index(long index, long askedAt);

        /** There will be no answer; joining again does no harm. */
        void failed(String reason);

        /** A follower must then learn that the index is committed, which only the engine's heartbeats tell it. */
        default boolean isFollower() {
            return false;
        }
    }

    private final Consumer<Consensus.ReadIndex> question;
    private final Predicate<Consensus.ReadIndex> direct;
    private final Executor asking;
    private final Pending pending;
    private final KnownLeader leader;
    private final Duration patience;

    private Set<Waiter> next = new LinkedHashSet<>();
    private boolean underWay;

    /**
     * @param question asks the leader, or a quorum if this is the leader; may block while the engine stores a term
     * @param direct asks the same without blocking, or returns false
     * @param asking runs {@code question}
     */
    ReadRounds(
            Consumer<Consensus.ReadIndex> question,
            Predicate<Consensus.ReadIndex> direct,
            Executor asking,
            Pending pending,
            KnownLeader leader,
            Duration patience) {
        this.question = question;
        this.direct = direct;
        this.asking = asking;
        this.pending = pending;
        this.leader = leader;
        this.patience = patience;
    }

    /** Does not block. */
    void join(Waiter waiter) {
        synchronized (this) {
            next.add(waiter);
            if (underWay) {
                return;
            }
            underWay = true;
        }
        begin();
    }

    /** The waiter wants no index any more. What waits while nobody can be asked is bounded in this way. */
    synchronized void leave(Waiter waiter) {
        next.remove(waiter);
    }

    private void begin() {
        if (askDirectly()) {
            return;
        }
        try {
            asking.execute(this::ask);
        } catch (RejectedExecutionException closing) {
            takeNext().forEach(waiter -> waiter.failed("this member is closing"));
        }
    }

    /** Returns false, with the waiters back in line, if the question needs a thread that may block. */
    private boolean askDirectly() {
        Round round = new Round(takeNext());
        pending.add(round);
        try {
            if (round.waiters.stream().noneMatch(Waiter::isFollower) && direct.test(round)) {
                return true;
            }
        } catch (RuntimeException shuttingDown) {
            round.failed("this member is shutting down");
        }
        if (!round.over.compareAndSet(false, true)) {
            return true;
        }
        pending.remove(round);
        synchronized (this) {
            next.addAll(round.waiters);
        }
        return false;
    }

    private void ask() {
        // Taken as late as possible: who has joined until now was there before the question.
        Round round = new Round(takeNext());
        pending.add(round);
        try {
            question.accept(round);
        } catch (RuntimeException shuttingDown) {
            round.failed("this member is shutting down");
        }
    }

    private synchronized Set<Waiter> takeNext() {
        Set<Waiter> taken = next;
        next = new LinkedHashSet<>();
        return taken;
    }

    private void goOn() {
        synchronized (this) {
            if (next.isEmpty()) {
                underWay = false;
                return;
            }
        }
        begin();
    }

    private final class Round implements Consensus.ReadIndex, Pending.Waiter {

        private final Set<Waiter> waiters;
        private final long askedAt = System.nanoTime();
        private final @Nullable String asked = leader.get();
        private final AtomicBoolean over = new AtomicBoolean();

        Round(Set<Waiter> waiters) {
            this.waiters = waiters;
        }

        @Override
        public void confirmed(long index) {
            if (over.compareAndSet(false, true)) {
                pending.remove(this);
                goOn();
            }
            waiters.forEach(waiter -> waiter.index(index, askedAt));
        }

        /** The next question waits until {@link #look}: without a leader, thousands of reads would ask all the time. */
        @Override
        public void failed(String reason) {
            if (over.compareAndSet(false, true)) {
                waiters.forEach(waiter -> waiter.failed(reason));
            }
        }

        @Override
        public void look(long now) {
            if (over.get()) {
                pending.remove(this);
                goOn();
            } else if (now - askedAt > patience.toNanos()) {
                failed("no answer within " + patience.toMillis() + " ms");
            } else if (!Objects.equals(asked, leader.get())) {
                failed("the leader has changed");
            }
        }

        @Override
        public void stopped(String why) {
            failed("this member stopped: " + why);
        }
    }
}
