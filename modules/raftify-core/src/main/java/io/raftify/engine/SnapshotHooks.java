package io.raftify.engine;

import com.alipay.sofa.jraft.FSMCaller;
import com.alipay.sofa.jraft.closure.SaveSnapshotClosure;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.storage.LogManager;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** Redirects three calls of the engine's snapshot executor, which has no extension point for them. */
record SnapshotHooks(SnapshotRequests requests, RetainedLog retained, SnapshotPosition position) {

    private static final Method ON_SNAPSHOT_SAVE =
            EngineInternals.method(FSMCaller.class, "onSnapshotSave", SaveSnapshotClosure.class);
    private static final Method SET_SNAPSHOT =
            EngineInternals.method(LogManager.class, "setSnapshot", SnapshotMeta.class);
    private static final Method CLEAR_BUFFERED_LOGS = EngineInternals.method(LogManager.class, "clearBufferedLogs");

    SnapshotHooks() {
        this(new RetainedLog());
    }

    private SnapshotHooks(RetainedLog retained) {
        this(new SnapshotRequests(), retained, new SnapshotPosition(retained));
    }

    /** Call while the executor creates its storage: it has its collaborators by then, and has not used them. */
    void install(NodeImpl node, LongSupplier appliedIndex) {
        try {
            Object executor = field(node, "snapshotExecutor").get(node);
            position.use((LogManager) field(executor, "logManager").get(executor));
            requests.watch((FSMCaller) field(executor, "fsmCaller").get(executor));
            wrap(
                    executor,
                    "fsmCaller",
                    FSMCaller.class,
                    caller -> (proxy, method, arguments) -> method.equals(ON_SNAPSHOT_SAVE)
                            ? requests.submit(caller, position.correcting((SaveSnapshotClosure) arguments[0]))
                            : EngineInternals.forward(caller, method, arguments));
            wrap(executor, "logManager", LogManager.class, log -> (proxy, method, arguments) -> {
                if (method.equals(SET_SNAPSHOT)) {
                    retained.setSnapshot(log, (SnapshotMeta) arguments[0]);
                    return null;
                }
                if (method.equals(CLEAR_BUFFERED_LOGS)) {
                    retained.compact(log, appliedIndex.getAsLong());
                    return null;
                }
                return EngineInternals.forward(log, method, arguments);
            });
        } catch (ReflectiveOperationException anotherEngine) {
            throw new LinkageError("This is not the engine that raftify was built with", anotherEngine);
        }
    }

    private static <T> void wrap(Object owner, String name, Class<T> type, Function<T, InvocationHandler> handler)
            throws ReflectiveOperationException {
        Field field = field(owner, name);
        field.set(
                owner,
                Proxy.newProxyInstance(
                        type.getClassLoader(), new Class<?>[] {type}, handler.apply(type.cast(field.get(owner)))));
    }

    private static Field field(Object owner, String name) throws NoSuchFieldException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }
}
