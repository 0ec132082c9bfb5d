package io.raftify.engine;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.storage.LogManager;
import java.lang.invoke.MethodHandles;

/** Compacts the log without writing a snapshot, which the engine does itself only if nothing was applied since the last. */
final class LogCompaction {

    private LogCompaction() {}

    static void toNewestSnapshot(NodeImpl node) {
        try {
            LogManager log = (LogManager) MethodHandles.privateLookupIn(NodeImpl.class, MethodHandles.lookup())
                    .findVarHandle(NodeImpl.class, "logManager", LogManager.class)
                    .get(node);
            log.clearBufferedLogs();
        } catch (ReflectiveOperationException anotherEngine) {
            throw new LinkageError("This is not the engine that raftify was built with", anotherEngine);
        }
    }
}
