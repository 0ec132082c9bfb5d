package io.raftify.member;

import com.alipay.sofa.jraft.storage.LogStorage;
import io.raftify.member.peers.DiskIdentity;
import io.raftify.node.StorageStatus;
import io.raftify.storage.MemberStore;
import io.raftify.storage.TermAndVote;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** A store whose writes can be slowed, whose next write can be held up, and made to fail when it is let go. */
public final class UnreliableStore implements MemberStore {

    private final MemberStore real;
    private final AtomicReference<@Nullable Stall> next = new AtomicReference<>();
    private final AtomicReference<@Nullable Stall> nextMeta = new AtomicReference<>();
    private final Queue<Stall> stalls = new ConcurrentLinkedQueue<>();
    private final LogStorage log;
    private volatile @Nullable Stall hanging;
    private volatile boolean metaFails;
    private volatile long slowNanos;
    private volatile long slowMetaNanos;
    private volatile @Nullable String failure;

    public UnreliableStore(MemberStore real) {
        this.real = real;
        this.log = unreliable(real.log());
    }

    /** Each write takes so much longer. */
    public void slow(Duration perWrite) {
        slowNanos = perWrite.toNanos();
    }

    /** Each time term or vote is stored it takes so much longer. */
    public void slowMeta(Duration perWrite) {
        slowMetaNanos = perWrite.toNanos();
    }

    /** The next write waits until it is let go. */
    public Stall stallNextWrite() {
        Stall stall = new Stall();
        next.set(stall);
        stalls.add(stall);
        return stall;
    }

    /** The next write of term or vote waits until it is let go. */
    public Stall stallNextMeta() {
        Stall stall = new Stall();
        nextMeta.set(stall);
        stalls.add(stall);
        return stall;
    }

    /** Every write waits until the store is healed: entries, truncations, records and the periodic sync of the marker. */
    public void hang() {
        Stall stall = new Stall();
        stalls.add(stall);
        hanging = stall;
    }

    /** Writes go on, also those that wait, as fast as they can. A store that failed stays failed. */
    public void heal() {
        slowNanos = 0;
        slowMetaNanos = 0;
        hanging = null;
        next.set(null);
        nextMeta.set(null);
        stalls.forEach(Stall::letGo);
        stalls.clear();
    }

    /** A write that waits. */
    public final class Stall {

        private final CountDownLatch reached = new CountDownLatch(1);
        private final CountDownLatch released = new CountDownLatch(1);
        private volatile boolean fails;

        public void awaitReached() throws InterruptedException {
            if (!reached.await(30, TimeUnit.SECONDS)) {
                throw new AssertionError("no write came");
            }
        }

        public void letGo() {
            released.countDown();
        }

        public void fail() {
            fails = true;
            released.countDown();
        }
    }

    @Override
    public LogStorage log() {
        return log;
    }

    /** From now on term and vote cannot be stored. */
    public void failMeta() {
        metaFails = true;
    }

    private void slowDown() {
        long end = System.nanoTime() + slowNanos;
        while (slowNanos > 0 && System.nanoTime() - end < 0) {
            LockSupport.parkNanos(end - System.nanoTime());
        }
    }

    private void slowDownMeta() {
        long end = System.nanoTime() + slowMetaNanos;
        while (slowMetaNanos > 0 && System.nanoTime() - end < 0) {
            LockSupport.parkNanos(end - System.nanoTime());
        }
    }

    /** It has the lasting faults of a write of term or vote. */
    @Override
    public void writeScratch() throws IOException {
        if (!passes(hanging) || metaFails) {
            throw new IOException("the test's disk failed");
        }
        slowDownMeta();
        real.writeScratch();
    }

    @Override
    public byte @Nullable [] record(String name) {
        return real.record(name);
    }

    /** What is known of disks is kept in any case. */
    @Override
    public boolean keep(String name, byte[] content) {
        if (!passes(hanging)) {
            return false;
        }
        if (!name.equals(DiskIdentity.RECORD)) {
            slowDownMeta();
            if (name.equals(TermAndVote.RECORD) && !passes(nextMeta.getAndSet(null))) {
                return false;
            }
            if (metaFails) {
                failure = "the test's disk failed";
                return false;
            }
        }
        return real.keep(name, content);
    }

    @Override
    public @Nullable String diskId() {
        return real.diskId();
    }

    @Override
    public StorageStatus status() {
        return real.status();
    }

    @Override
    public @Nullable String failure() {
        return failure != null ? failure : real.failure();
    }

    @Override
    public long reusableBytes() {
        return real.reusableBytes();
    }

    @Override
    public void activate() {
        real.activate();
    }

    @Override
    public void checkInPlace() {
        if (passes(hanging)) {
            real.checkInPlace();
        }
    }

    @Override
    public void close() {
        real.close();
    }

    /** The log, whose appends are slowed, held up and made to fail. */
    private LogStorage unreliable(LogStorage real) {
        return (LogStorage) Proxy.newProxyInstance(
                LogStorage.class.getClassLoader(), new Class<?>[] {LogStorage.class}, (proxy, method, arguments) -> {
                    if (method.getName().startsWith("append") && !mayAppend()) {
                        return method.getReturnType() == int.class ? (Object) 0 : (Object) false;
                    }
                    boolean shortens = method.getName().startsWith("truncate")
                            || method.getName().equals("reset");
                    if (shortens && !passes(hanging)) {
                        return false;
                    }
                    try {
                        return method.invoke(real, arguments);
                    } catch (InvocationTargetException thrown) {
                        throw thrown.getTargetException();
                    }
                });
    }

    private boolean mayAppend() {
        slowDown();
        return passes(hanging) && passes(next.getAndSet(null));
    }

    private boolean passes(@Nullable Stall stall) {
        if (stall != null) {
            stall.reached.countDown();
            try {
                stall.released.await();
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                return false;
            }
            if (stall.fails) {
                failure = "the test's disk failed";
                return false;
            }
        }
        return true;
    }
}
