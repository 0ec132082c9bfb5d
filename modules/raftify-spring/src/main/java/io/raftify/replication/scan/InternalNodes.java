package io.raftify.replication.scan;

import io.raftify.node.RaftNode;
import io.raftify.replication.support.Proxies;
import io.raftify.seam.InternalNode;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;

/**
 * Finds the internal methods of a {@link RaftNode} bean. The bean is never injected as an {@link InternalNode}, because an application
 * declares or replaces it by the supported type.
 *
 * @since 0.1.0
 */
@NullMarked
public final class InternalNodes {

    private InternalNodes() {}

    /**
     * Returns the bean with its internal methods.
     *
     * @throws IllegalStateException unless the bean is raftify's node, a Spring proxy of that node, a spy or a mock
     */
    public static InternalNode of(RaftNode bean) {
        if (bean instanceof InternalNode node) {
            return node;
        }
        Object target = Proxies.target(bean);
        if (target instanceof InternalNode node) {
            return join(bean, node);
        }
        if (Mocks.isMock(target)) {
            return join(bean, Mocks.withDefaultAnswerOf(target, InternalNode.class));
        }
        throw new IllegalStateException("The RaftNode bean of the class "
                + target.getClass().getName()
                + " cannot be used, because it lacks the internal methods that raftify calls on a member."
                + " Return the result of RaftNode.create from the bean's method. To intercept its calls, use a Spring proxy of"
                + " that result. In a test, use the test kit or a spy.");
    }

    /** Like {@link #of}; null if there is no bean. */
    public static @Nullable InternalNode ofNullable(@Nullable RaftNode bean) {
        return bean == null ? null : of(bean);
    }

    /** The supported methods still go to the bean, so its advice and its stubs apply. */
    private static InternalNode join(RaftNode bean, InternalNode internals) {
        InvocationHandler handler = (_, method, arguments) -> AopUtils.invokeJoinpointUsingReflection(
                method.getDeclaringClass() == InternalNode.class ? internals : bean, method, arguments);
        return (InternalNode) Proxy.newProxyInstance(
                InternalNode.class.getClassLoader(), new Class<?>[] {InternalNode.class}, handler);
    }
}
