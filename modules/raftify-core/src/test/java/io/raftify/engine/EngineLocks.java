package io.raftify.engine;

import com.alipay.sofa.jraft.core.NodeImpl;
import io.raftify.member.consensus.Consensus;
import java.lang.reflect.Field;
import java.util.concurrent.locks.Lock;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/** Lets a test act at the moments when the engine takes or releases its write lock. */
@NullMarked
final class EngineLocks {

    private EngineLocks() {}

    /** Creates the real engine, with the write lock that the function returns. */
    static Consensus engineWith(Consensus.Parts parts, Function<NodeImpl, Lock> writeLock) {
        Consensus engine = JRaftNodeProvider.parts().engines().create(parts);
        try {
            NodeImpl node = (NodeImpl) field(JRaftConsensus.class, "node").get(engine);
            field(NodeImpl.class, "writeLock").set(node, writeLock.apply(node));
        } catch (ReflectiveOperationException anotherEngine) {
            throw new IllegalStateException(anotherEngine);
        }
        return engine;
    }

    private static Field field(Class<?> owner, String name) throws NoSuchFieldException {
        Field field = owner.getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }
}
