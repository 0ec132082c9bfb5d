package io.raftify.engine;

import com.alipay.sofa.jraft.FSMCaller;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.core.BallotBox;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.storage.LogManager;
import com.alipay.sofa.jraft.storage.SnapshotExecutor;
import com.alipay.sofa.jraft.storage.impl.LogManagerImpl;
import com.alipay.sofa.jraft.util.SegmentList;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;

/** Gives access to what a started engine does not expose. */
final class EngineInternals {

    private static final VarHandle LOG_MANAGER = field(NodeImpl.class, "logManager", LogManager.class);
    private static final VarHandle BALLOT_BOX = field(NodeImpl.class, "ballotBox", BallotBox.class);
    private static final VarHandle COMMIT_INDEX = field(BallotBox.class, "lastCommittedIndex", long.class);
    private static final VarHandle WAITER = field(BallotBox.class, "waiter", FSMCaller.class);
    private static final VarHandle CONFIGURATION = field(NodeImpl.class, "conf", ConfigurationEntry.class);
    private static final VarHandle READ_LOCK = field(NodeImpl.class, "readLock", Lock.class);
    private static final VarHandle WRITE_LOCK = field(NodeImpl.class, "writeLock", Lock.class);
    private static final VarHandle SNAPSHOTS = field(NodeImpl.class, "snapshotExecutor", SnapshotExecutor.class);
    private static final VarHandle APPLYING = field(NodeImpl.class, "fsmCaller", FSMCaller.class);
    private static final VarHandle LAST_INDEX = field(LogManagerImpl.class, "lastLogIndex", long.class);
    private static final VarHandle IN_MEMORY = field(LogManagerImpl.class, "logsInMemory", SegmentList.class);

    private EngineInternals() {}

    /** The reentrant lock under which the engine handles a request. */
    static Lock writeLock(NodeImpl node) {
        return (Lock) WRITE_LOCK.get(node);
    }

    /** The old and new members by which the engine counts votes. Guarded by {@link #writeLock}. */
    static ConfigurationEntry configuration(NodeImpl node) {
        return (ConfigurationEntry) CONFIGURATION.get(node);
    }

    /** Whether a leader's snapshot is being downloaded or loaded. */
    static boolean isInstalling(NodeImpl node) {
        SnapshotExecutor snapshots = (SnapshotExecutor) SNAPSHOTS.get(node);
        return snapshots != null && snapshots.isInstallingSnapshot();
    }

    /** The engine's view of the log, which includes the appends and truncations that are not on disk yet. */
    static LogManager log(NodeImpl node) {
        return (LogManager) LOG_MANAGER.get(node);
    }

    /** The last entry of {@link #log}, read without a lock. */
    static long lastIndex(NodeImpl node) {
        return (long) LAST_INDEX.getVolatile((LogManagerImpl) log(node));
    }

    /** The approximate size of the entries that {@link #log} holds in memory, read without a lock. */
    static long bytesInMemory(NodeImpl node) {
        return ((SegmentList<?>) IN_MEMORY.get((LogManagerImpl) log(node))).estimatedBytes();
    }

    /** Lets the commits reach the apply thread through those notices. Call this before the first append arrives. */
    static void announceCommitsThrough(NodeImpl node, CommitNotices notices) {
        WAITER.setVolatile((BallotBox) BALLOT_BOX.get(node), notices.before(applying(node)));
    }

    /** The queue of the apply thread, whose indexes need no lock. */
    static FSMCaller applying(NodeImpl node) {
        return (FSMCaller) APPLYING.get(node);
    }

    /** {@link NodeImpl#getLastCommittedIndex} is the apply thread's copy of this, and stands still while that thread is busy. */
    static long commitIndex(NodeImpl node) {
        BallotBox ballots = (BallotBox) BALLOT_BOX.get(node);
        return ballots == null ? 0 : ballots.getLastCommittedIndex();
    }

    /**
     * With a single voter, the engine takes its whole log as committed at startup, even if that voter is another member. It then ignores the
     * leader's commit index, and applies nothing until the next command. Call this before the first append arrives.
     */
    static void resetCommitIndex(NodeImpl node) {
        COMMIT_INDEX.set((BallotBox) BALLOT_BOX.get(node), node.getLastAppliedLogIndex());
    }

    /** The voters of the newest configuration; null if reading them would wait for the engine's lock. */
    static @Nullable Set<String> votersIfUnlocked(NodeImpl node) {
        Lock lock = (Lock) READ_LOCK.get(node);
        try {
            // Unlike tryLock(), this does not overtake a waiting writer.
            if (!lock.tryLock(0, TimeUnit.NANOSECONDS)) {
                return null;
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return null;
        }
        try {
            return EngineNames.nodeIds(node.getCurrentConf().getPeers());
        } finally {
            lock.unlock();
        }
    }

    /** Finds a method that a proxy redirects. If the engine has renamed it, this fails, where the proxy would silently forward its calls. */
    static Method method(Class<?> owner, String name, Class<?>... parameters) {
        try {
            return owner.getMethod(name, parameters);
        } catch (NoSuchMethodException anotherEngine) {
            throw new LinkageError("This is not the engine that raftify was built with", anotherEngine);
        }
    }

    /** For a proxy of one of the engine's objects. */
    static Object forward(Object target, Method method, Object[] arguments) throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException thrown) {
            throw thrown.getTargetException();
        }
    }

    private static VarHandle field(Class<?> owner, String name, Class<?> type) {
        try {
            return MethodHandles.privateLookupIn(owner, MethodHandles.lookup()).findVarHandle(owner, name, type);
        } catch (ReflectiveOperationException anotherEngine) {
            throw new LinkageError("This is not the engine that raftify was built with", anotherEngine);
        }
    }
}
