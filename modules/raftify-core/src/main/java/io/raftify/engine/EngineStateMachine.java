package io.raftify.engine;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.LeaderChangeContext;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import com.alipay.sofa.jraft.util.Utils;
import io.raftify.internal.DataLayout;
import io.raftify.member.common.MemberThreads;
import io.raftify.member.consensus.Outcome;
import io.raftify.member.consensus.Replica;
import io.raftify.member.consensus.ReplicaTables;
import io.raftify.member.dedup.ExactlyOnce;
import io.raftify.seam.TimingListener.Step;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Drives the member's replica with the engine's committed entries, and its snapshots. */
final class EngineStateMachine extends StateMachineAdapter implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(EngineStateMachine.class);
    private static final long PAUSE_NANOS = 1_000_000;

    private final String self;
    private final Replica replica;
    private final LeaderLease lease;
    private final EngineLog storedLog;
    private final ExecutorService snapshots;
    private final SnapshotHooks hooks;
    private volatile long appliedIndex;
    private volatile boolean loading;

    /** The term last reported to the replica. A leader may stop before it is told that it leads. Used by the engine's thread. */
    private long knownTerm;

    private boolean threadIsNamed;

    /** A snapshot that is loaded before there was a leader is the local one. */
    private boolean hasFollowed;

    /** A command that outlasts its member is the last one. */
    private volatile boolean closed;

    EngineStateMachine(String self, Replica replica, LeaderLease lease, EngineLog storedLog, SnapshotHooks hooks) {
        this.hooks = hooks;
        hooks.position().follow(replica);
        this.storedLog = storedLog;
        this.self = self;
        this.replica = replica;
        this.lease = lease;
        this.snapshots = MemberThreads.pool(self + "-snapshots", 1, 16);
    }

    @Override
    public void onApply(Iterator entries) {
        if (!threadIsNamed) {
            // What a command logs should tell which member it is about.
            Thread.currentThread().setName("raftify-" + self + "-apply");
            threadIsNamed = true;
        }
        long committedAt = System.nanoTime();
        boolean timed = false;
        while (!closed && entries.hasNext()) {
            if (!timed && entries.done() instanceof Proposal oldest && hasCommand(entries)) {
                replica.timed(Step.COMMIT, oldest.ageNanos(committedAt));
                timed = true;
            }
            String unreadable = storedLog.readFailure();
            if (unreadable != null) {
                entries.setErrorAndRollback(1, new Status(RaftError.EIO, "%s", unreadable));
                return;
            }
            appliedIndex = entries.getIndex();
            Consumer<Outcome> ended = entries.done() instanceof Proposal proposal ? proposal::applied : null;
            try {
                // A view of its own: the log writer and the replicators may have yet to read the entry.
                replica.apply(
                        entries.getIndex(), entries.getTerm(), entries.getData().duplicate(), ended);
            } catch (Replica.MemberFailedException failed) {
                entries.setErrorAndRollback(1, new Status(RaftError.ESTATEMACHINE, "%s", failed.getMessage()));
                return;
            }
            awaitCheckpoint(entries);
            entries.next();
        }
    }

    private static boolean hasCommand(Iterator entry) {
        return ExactlyOnce.logged(
                        entry.getIndex(), entry.getTerm(), entry.getData().duplicate())
                .hasCommand();
    }

    private void awaitCheckpoint(Iterator entries) {
        ReplicaTables tables = replica.tables();
        while (!closed) {
            if (tables.isCheckpointDue()) {
                hooks.requests().serve(entries);
            }
            if (!tables.mustPause()) {
                return;
            }
            Thread.interrupted();
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    /** The last command or snapshot given to the replica. Unlike the engine's index, it advances within a batch. */
    long appliedIndex() {
        return appliedIndex;
    }

    @Override
    public void onSnapshotSave(SnapshotWriter writer, Closure done) {
        try {
            if (storedLog.readFailure() != null) {
                throw new IOException(storedLog.readFailure());
            }
            long start = System.nanoTime();
            Replica.SnapshotWriter state = replica.snapshotWriter();
            hooks.position().require(state.stoppedAt());
            replica.timed(Step.SNAPSHOT_CAPTURE, System.nanoTime() - start);
            snapshots.execute(() -> write(writer, state, done));
        } catch (IOException none) {
            fail(done, none);
        } catch (RejectedExecutionException closing) {
            done.run(new Status(RaftError.ESHUTDOWN, "The member is closing"));
        }
    }

    private void write(SnapshotWriter writer, Replica.SnapshotWriter state, Closure done) {
        long start = System.nanoTime();
        try {
            state.write(Path.of(writer.getPath(), DataLayout.SNAPSHOT_STATE), () -> commit(writer, state.hasTables()));
        } catch (IOException notWritten) {
            fail(done, notWritten);
            return;
        }
        replica.timed(Step.SNAPSHOT_WRITE, System.nanoTime() - start);
        done.run(Status.OK());
    }

    /** Done here and not left to the engine, so that a failure is counted and retried instead of stopping the member. */
    private static void commit(SnapshotWriter writer, boolean withTables) throws IOException {
        if ((withTables && !writer.addFile(DataLayout.SNAPSHOT_TABLES))
                || !writer.addFile(DataLayout.SNAPSHOT_STATE)
                || !writer.saveMeta(writer.getCurrentMeta())) {
            throw new IOException("The engine did not take the file in " + writer.getPath());
        }
        writer.close();
    }

    /** Not with EIO, at which the engine stops the member. */
    private static void fail(Closure done, IOException why) {
        done.run(new Status(RaftError.ESTATEMACHINE, "%s", String.valueOf(why.getMessage())));
    }

    @Override
    public boolean onSnapshotLoad(SnapshotReader reader) {
        long start = System.nanoTime();
        loading = true;
        try {
            long index = reader.load().getLastIncludedIndex();
            if (hasFollowed) {
                log.info("Member {} loads its leader's snapshot up to entry {}", self, index);
            }
            replica.restore(index, Path.of(reader.getPath(), DataLayout.SNAPSHOT_STATE));
            appliedIndex = index;
            hooks.retained().loaded(index);
            if (hasFollowed) {
                replica.timed(Step.SNAPSHOT_INSTALL, System.nanoTime() - start);
            }
            return true;
        } catch (IOException failed) {
            log.debug("Member {} could not restore a snapshot", self, failed);
            return false;
        } finally {
            loading = false;
            if (hasFollowed) {
                // The engine closes only the reader of a local snapshot, and deletes no snapshot that has one.
                Utils.closeQuietly(reader);
            }
        }
    }

    boolean isLoading() {
        return loading;
    }

    @Override
    public void onLeaderStart(long term) {
        knownTerm = term;
        lease.leads(term);
        replica.leaderChanged(term, self);
    }

    @Override
    public void onLeaderStop(Status status) {
        log.debug("Member {} leads no more: {}", self, status);
        // The engine says "stopped following" to followers alone. Also when leadership is handed over: if that fails,
        // it begins to lead again.
        lease.leadsNoMore();
        replica.leaderChanged(knownTerm, null);
    }

    @Override
    public void onStartFollowing(LeaderChangeContext context) {
        hasFollowed = true;
        knownTerm = context.getTerm();
        replica.leaderChanged(context.getTerm(), EngineNames.nodeId(context.getLeaderId()));
    }

    @Override
    public void onStopFollowing(LeaderChangeContext context) {
        replica.leaderChanged(context.getTerm(), null);
    }

    @Override
    public void onError(RaftException error) {
        replica.failed(error.getStatus().getErrorMsg());
    }

    @Override
    public void close() {
        snapshots.shutdownNow(); // First: nothing may take the state for one that has all entries.
        closed = true;
    }
}
