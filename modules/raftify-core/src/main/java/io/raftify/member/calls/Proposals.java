package io.raftify.member.calls;

import io.raftify.member.consensus.Consensus;
import io.raftify.node.CallKey;
import io.raftify.node.ProposalOptions;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Proposes commands, and ends their calls early if the caller has asked for that with {@link ProposalOptions}. */
public final class Proposals {

    /** How long before the end of a caller's patience the quorum is asked for. Most calls have ended by then. */
    private static final long QUORUM_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(400);

    private static final long MIN_QUORUM_CHECK_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** Keeps a search from delaying reads, whose thread it shares. */
    private static final int ENTRIES_PER_STEP = 2_000;

    /** Fewer than the commands of one session that can overtake an entry before deduplication rejects it. */
    private static final int MAX_SEARCHED_ENTRIES = 90_000;

    private final Calls calls;
    private final ReadRounds rounds;
    private final ElectionProbe election;
    private final Consensus consensus;
    private final Executor asking;
    private final Pending pending;

    Proposals(
            Calls calls,
            ReadRounds rounds,
            ElectionProbe election,
            Consensus consensus,
            Executor asking,
            Pending pending) {
        this.election = election;
        this.calls = calls;
        this.rounds = rounds;
        this.consensus = consensus;
        this.asking = asking;
        this.pending = pending;
    }

    /** Must be called on the caller's thread, which has the options. */
    public CompletableFuture<byte[]> propose(byte[] command, @Nullable CallKey key, Duration timeout) {
        ProposalOptions options = ProposalOptions.take();
        if (options == null || key != null) {
            return calls.propose(command, key, timeout);
        }
        long committedBefore = options.hasPriority() ? consensus.latestCommitIndex() : 0;
        Duration limit = options.limit(timeout);
        // A limit that an election can extend is enforced by the watch.
        CompletableFuture<byte[]> result = calls.propose(
                command, null, false, options.hasPriority(), options.outlastsElection() ? timeout : limit);
        if (result instanceof Calls.Call call) {
            Watch watch = options.hasPriority()
                    ? new CommitWatch(call, options, committedBefore)
                    : new QuorumWatch(call, options, limit);
            pending.add(watch);
            var unused = call.whenComplete((answer, failure) -> watch.close());
        }
        return result;
    }

    private abstract class Watch implements Pending.Waiter {

        final Calls.Call call;
        final long begun = System.nanoTime();
        final long patience;

        Watch(Calls.Call call, ProposalOptions options) {
            this.call = call;
            this.patience = TimeUnit.NANOSECONDS.convert(options.patience());
        }

        void close() {
            pending.remove(this);
        }

        @Override
        public void stopped(String why) {
            close();
        }
    }

    /** Tells a missing quorum from a slow command: a read round needs neither a disk nor an apply thread. */
    private final class QuorumWatch extends Watch implements ReadRounds.Waiter {

        private final boolean outlastsElection;
        private final long limit;
        private volatile boolean asked;
        private volatile boolean confirmed;
        private boolean checking;
        private long checkedSince;
        private long deadline;

        /** How long the call has waited for an election beyond its patience. */
        private long extension;

        QuorumWatch(Calls.Call call, ProposalOptions options, Duration limit) {
            super(call, options);
            this.outlastsElection = options.outlastsElection();
            this.limit = TimeUnit.NANOSECONDS.convert(limit);
        }

        @Override
        public void look(long now) {
            if (outlastsElection && now - begun - extension >= limit) {
                call.abandon("it had no result within " + TimeUnit.NANOSECONDS.toMillis(now - begun) + " ms");
            } else if (!confirmed) {
                checkQuorum(now);
            }
        }

        private void checkQuorum(long now) {
            long delay = Math.max(MIN_QUORUM_CHECK_DELAY_NANOS, patience - QUORUM_CHECK_NANOS);
            if (!checking && now - begun >= delay) {
                checking = true;
                checkedSince = now;
                // From now, so that a pause of this process before the check does not count against the quorum.
                deadline = now + Math.max(0, patience - delay);
            }
            if (!checking) {
                return;
            }
            if (now - deadline >= 0 && !extendForElection(now)) {
                call.abandon(
                        "no quorum answered within " + TimeUnit.NANOSECONDS.toMillis(patience + extension) + " ms");
                return;
            }
            if (!asked) {
                asked = true;
                rounds.join(this);
            }
            if (outlastsElection && !confirmed) {
                election.ask(now);
            }
        }

        private boolean extendForElection(long now) {
            if (!outlastsElection
                    || extension >= election.longestElectionNanos()
                    || !election.votersAnsweredSince(checkedSince)) {
                return false;
            }
            checkedSince = now;
            deadline = now + QUORUM_CHECK_NANOS;
            extension = deadline - begun - patience;
            return true;
        }

        @Override
        public void index(long index, long askedAt) {
            confirmed = true;
            if (!outlastsElection) {
                close();
            }
        }

        @Override
        public void failed(String reason) {
            asked = false;
        }

        @Override
        void close() {
            super.close();
            rounds.leave(this);
        }
    }

    /** Searches this member's log for the entry. The log and its commit index advance while the apply thread is busy. */
    private final class CommitWatch extends Watch {

        private final ProposalOptions options;
        private final long lastToSearch;
        private volatile boolean searching;
        private long searched;

        CommitWatch(Calls.Call call, ProposalOptions options, long committedBefore) {
            super(call, options);
            this.options = options;
            this.searched = committedBefore;
            this.lastToSearch = committedBefore + MAX_SEARCHED_ENTRIES;
        }

        @Override
        public void look(long now) {
            if (now - begun >= patience && !searching) {
                searching = true;
                try {
                    asking.execute(this::search);
                } catch (RejectedExecutionException closing) {
                    close();
                }
            }
        }

        private void search() {
            long last = Math.min(consensus.latestCommitIndex(), Math.min(searched + ENTRIES_PER_STEP, lastToSearch));
            while (searched < last && !call.isDone()) {
                ByteBuffer entry = consensus.committedEntry(++searched);
                if (entry != null) {
                    call.endIfCommittedAs(entry, options::markCommitted);
                }
            }
            searching = false;
        }
    }
}
