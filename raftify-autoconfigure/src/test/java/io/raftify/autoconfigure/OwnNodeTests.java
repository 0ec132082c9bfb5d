package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.Mockito.RETURNS_DEEP_STUBS;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.spy;
import static org.mockito.Mockito.verify;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.member.FreePorts;
import io.raftify.node.RaftNode;
import io.raftify.node.RaftNodeSettings;
import io.raftify.node.StateMachine;
import io.raftify.replication.scan.ResolvedNode;
import java.lang.reflect.Proxy;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.target.AbstractLazyCreationTargetSource;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.support.GenericApplicationContext;

/** An application or its test can replace the {@link RaftNode} bean. */
@NullMarked
class OwnNodeTests {

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(AopAutoConfiguration.class, RaftifyAutoConfiguration.class))
            .withUserConfiguration(Tickets.class)
            .withPropertyValues(
                    "raftify.standalone=true",
                    "raftify.storage.type=memory",
                    "raftify.cluster.peers.n1=127.0.0.1:" + FreePorts.one());

    static class Tickets {

        @ReplicatedState
        private int last;

        @ReplicatedCommand("tickets.next")
        public int next() {
            return ++last;
        }
    }

    @Test
    void ownImplementationFailsTheStartWithItsStep() {
        withNode(OwnNodeTests::forwarding).run(OwnNodeTests::assertRefused);
    }

    @Test
    void springProxyOfAnOwnImplementationFailsTheStart() {
        withNode(node -> (RaftNode) new ProxyFactory(forwarding(node)).getProxy())
                .run(OwnNodeTests::assertRefused);
    }

    @Test
    void createdNodeServes() {
        withNode(UnaryOperator.identity()).run(OwnNodeTests::assertServes);
    }

    @Tag("extended")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void springProxyServesAndIsAdvised(boolean onlySupportedType) {
        Set<String> advised = ConcurrentHashMap.newKeySet();
        MethodInterceptor advice = call -> {
            advised.add(call.getMethod().getName());
            return call.proceed();
        };

        withNode(node -> {
                    ProxyFactory proxy = new ProxyFactory(node);
                    if (onlySupportedType) {
                        proxy.setInterfaces(RaftNode.class);
                    }
                    proxy.addAdvice(advice);
                    return (RaftNode) proxy.getProxy();
                })
                .run(OwnNodeTests::assertServes);

        assertThat(advised).contains("start", "propose");
    }

    @Tag("extended")
    @Test
    void spyServes() {
        withNode(node -> spy(node)).run(context -> {
            assertServes(context);
            verify(context.getBean(RaftNode.class)).start();
        });
    }

    @Tag("extended")
    @Test
    void mockThatDelegatesServes() {
        withNode(node -> mock(RaftNode.class, delegatesTo(node))).run(OwnNodeTests::assertServes);
    }

    @Tag("extended")
    @Test
    void mockStartsInPlaceOfAMember() {
        runner.withPropertyValues("raftify.enabled=false")
                .withBean(RaftNode.class, () -> mock(RaftNode.class, RETURNS_DEEP_STUBS))
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Tag("extended")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void mockWithoutAStatusFailsTheStartWithItsStep(boolean enabled) {
        runner.withPropertyValues("raftify.enabled=" + enabled)
                .withBean(RaftNode.class, () -> mock(RaftNode.class))
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessageContainingAll("status() returns null", "@MockitoSpyBean", "RETURNS_DEEP_STUBS"));
    }

    @Test
    void lazyOrScopedProxyFailsTheStartWithItsStep() {
        withNode(OwnNodeTests::withoutFixedTarget)
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessageContainingAll("it is a lazy or scoped proxy", "remove its scope or its lazy proxy"));
    }

    /** Spring closes a bean before those that it depends on. */
    @Test
    void usersOfTheNodeAreClosedBeforeIt() {
        runner.run(context -> {
            ConfigurableListableBeanFactory beans = context.getBeanFactory();
            String resolved = beans.getBeanNamesForType(ResolvedNode.class)[0];

            assertThat(beans.getDependentBeans("raftNode")).contains(resolved);
            assertThat(beans.getDependentBeans(resolved)).contains("raftHeapWatch", "raftMemberLifecycle");
        });
    }

    /** Like a scoped proxy, this one has no target that Spring could reveal. */
    private static RaftNode withoutFixedTarget(RaftNode node) {
        return ProxyFactory.getProxy(RaftNode.class, new AbstractLazyCreationTargetSource() {
            @Override
            protected Object createObject() {
                return node;
            }
        });
    }

    private ApplicationContextRunner withNode(UnaryOperator<RaftNode> wrap) {
        return runner.withInitializer(context -> ((GenericApplicationContext) context)
                .registerBean(
                        RaftNode.class,
                        () -> wrap.apply(RaftNode.create(
                                context.getBean(RaftNodeSettings.class), context.getBean(StateMachine.class)))));
    }

    /** Implements every supported method and no other, as an application's wrapper would. */
    private static RaftNode forwarding(RaftNode node) {
        return (RaftNode) Proxy.newProxyInstance(
                RaftNode.class.getClassLoader(),
                new Class<?>[] {RaftNode.class},
                (_, method, arguments) -> AopUtils.invokeJoinpointUsingReflection(node, method, arguments));
    }

    private static void assertServes(AssertableApplicationContext context) {
        assertThat(context.getBean(Tickets.class).next()).isEqualTo(1);
    }

    private static void assertRefused(AssertableApplicationContext context) {
        assertThat(context)
                .getFailure()
                .rootCause()
                .hasMessageContainingAll("The RaftNode bean", "Return the result of RaftNode.create");
    }
}
