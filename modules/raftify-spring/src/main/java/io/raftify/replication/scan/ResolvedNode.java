package io.raftify.replication.scan;

import io.raftify.node.RaftNode;
import io.raftify.replication.support.Proxies;
import io.raftify.seam.InternalNode;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;

/**
 * The {@link RaftNode} bean with its internal methods, which are found once for each context. The bean is never injected as an
 * {@link InternalNode}, because an application declares or replaces it by the supported type.
 *
 * <p>The bean must be raftify's node, a Spring proxy of that node, a spy, or a mock that has a status. A lazy or scoped proxy of
 * {@code RaftNode} hides the internal methods, so it is refused. Declare the node as a singleton without such a proxy.
 *
 * @since 0.1.0
 */
@NullMarked
public final class ResolvedNode {

    private final @Nullable InternalNode node;

    /**
     * Spring injects the bean, so whatever depends on this object is closed before the member.
     *
     * @param bean null if the application has no member
     * @throws IllegalStateException if raftify cannot use the bean
     */
    public ResolvedNode(@Nullable RaftNode bean) {
        this.node = bean == null ? null : resolve(bean);
    }

    /** For a caller that exists only beside a member. */
    public InternalNode get() {
        if (node == null) {
            throw new NoSuchBeanDefinitionException(RaftNode.class);
        }
        return node;
    }

    /** Null if the application has no member. */
    public @Nullable InternalNode orNull() {
        return node;
    }

    public void ifPresent(Consumer<InternalNode> action) {
        if (node != null) {
            action.accept(node);
        }
    }

    private static InternalNode resolve(RaftNode bean) {
        if (bean instanceof InternalNode node) {
            return node;
        }
        Object target = Proxies.target(bean);
        if (target instanceof InternalNode node) {
            return join(bean, node);
        }
        if (Mocks.isMock(target)) {
            requireStatus(bean);
            return join(bean, Mocks.withDefaultAnswerOf(target, InternalNode.class));
        }
        if (AopUtils.isAopProxy(target)) {
            throw new IllegalStateException(
                    "The RaftNode bean cannot be used, because it is a lazy or scoped proxy, which hides the"
                            + " internal methods that raftify calls on a member. Return the result of RaftNode.create from the method"
                            + " of a singleton bean, and remove its scope or its lazy proxy.");
        }
        throw new IllegalStateException("The RaftNode bean of the class "
                + target.getClass().getName()
                + " cannot be used, because it lacks the internal methods that raftify calls on a member."
                + " Return the result of RaftNode.create from the bean's method. To intercept its calls, use a Spring proxy of"
                + " that result that is neither lazy nor scoped. In a test, use the test kit or a spy.");
    }

    private static void requireStatus(RaftNode mock) {
        if (mock.status() == null) {
            throw new IllegalStateException(
                    "The RaftNode bean cannot be used, because it is a mock whose status() returns null."
                            + " raftify reads the status during the start, before a test method can stub it. Use @MockitoSpyBean or the"
                            + " test kit. For a test without a member, set raftify.enabled=false, and use"
                            + " @MockitoBean(answers = Answers.RETURNS_DEEP_STUBS).");
        }
    }

    /** The supported methods still go to the bean, so its advice and its stubs apply. */
    private static InternalNode join(RaftNode bean, InternalNode internals) {
        InvocationHandler handler = (_, method, arguments) -> AopUtils.invokeJoinpointUsingReflection(
                method.getDeclaringClass() == InternalNode.class ? internals : bean, method, arguments);
        return (InternalNode) Proxy.newProxyInstance(
                InternalNode.class.getClassLoader(), new Class<?>[] {InternalNode.class}, handler);
    }
}
