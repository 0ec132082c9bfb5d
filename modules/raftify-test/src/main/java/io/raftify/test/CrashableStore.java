package io.raftify.test;

import com.alipay.sofa.jraft.storage.LogStorage;
import io.raftify.node.StorageStatus;
import io.raftify.storage.MemberStore;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A store that from one moment on writes nothing more, as if the process had ended then: what the engine still has in
 * its queues is lost, and closing does not bring it to the disk.
 */
final class CrashableStore implements MemberStore {

    private static final Set<String> CHANGES =
            Set.of("appendEntry", "appendEntries", "truncatePrefix", "truncateSuffix", "reset");

    private final MemberStore real;
    private final LogStorage log;
    private final AtomicBoolean closed = new AtomicBoolean();
    private volatile boolean crashed;

    CrashableStore(MemberStore real) {
        this.real = real;
        this.log = crashable(real.log());
    }

    /** A write in progress may still succeed; nobody will be told. */
    void crash() {
        crashed = true;
    }

    @Override
    public LogStorage log() {
        return log;
    }

    @Override
    public byte @Nullable [] record(String name) {
        return real.record(name);
    }

    @Override
    public boolean keep(String name, byte[] content) {
        return !crashed && real.keep(name, content);
    }

    @Override
    public @Nullable String diskId() {
        return real.diskId();
    }

    @Override
    public StorageStatus status() {
        return real.status();
    }

    /** Up as soon as it has crashed, so that no answer leaves a member whose writes are lost (guard G2). */
    @Override
    public @Nullable String failure() {
        return crashed ? "This member was killed." : real.failure();
    }

    @Override
    public void checkInPlace() {
        real.checkInPlace();
    }

    @Override
    public void writeScratch() throws IOException {
        if (crashed) {
            throw new IOException("This member was killed.");
        }
        real.writeScratch();
    }

    @Override
    public void activate() {
        real.activate();
    }

    @Override
    public long reusableBytes() {
        return real.reusableBytes();
    }

    @Override
    public Purge beginPurge() throws IOException {
        return real.beginPurge();
    }

    @Override
    public void close() {
        if (!closed.getAndSet(true)) {
            real.close();
        }
    }

    /** The log, whose changes are refused once this store has crashed. */
    private LogStorage crashable(LogStorage real) {
        return (LogStorage) Proxy.newProxyInstance(
                LogStorage.class.getClassLoader(), new Class<?>[] {LogStorage.class}, (proxy, method, arguments) -> {
                    if (crashed && CHANGES.contains(method.getName())) {
                        return method.getReturnType() == int.class ? (Object) 0 : (Object) false;
                    }
                    if (closed.get()) {
                        throw new IllegalStateException("This member was killed.");
                    }
                    try {
                        return method.invoke(real, arguments);
                    } catch (InvocationTargetException thrown) {
                        throw thrown.getTargetException();
                    }
                });
    }
}
