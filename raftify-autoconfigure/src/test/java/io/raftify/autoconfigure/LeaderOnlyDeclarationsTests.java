package io.raftify.autoconfigure;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.Mockito.mock;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.leadership.LeaderOnly;
import io.raftify.leadership.Leadership;
import io.raftify.member.FreePorts;
import io.raftify.testnode.LeaderOnlyInAnotherPackage;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.context.event.EventListener;
import org.springframework.context.support.ApplicationObjectSupport;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.config.ScheduledTaskHolder;

/** Every declaration of {@link LeaderOnly} either takes effect or is rejected at startup. */
@NullMarked
class LeaderOnlyDeclarationsTests {

    private static final List<String> runs = new ArrayList<>();

    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(AopAutoConfiguration.class, RaftifyAutoConfiguration.class));
    private final ApplicationContextRunner notLeader = application.withPropertyValues("raftify.enabled=false");

    @BeforeEach
    void reset() {
        runs.clear();
    }

    @ParameterizedTest
    @CsvSource({"true,true", "true,false", "false,true", "false,false"})
    void supportedDeclarationsRunOnTheLeaderOnly(boolean leader, boolean classProxies) {
        ApplicationContextRunner member = leader
                ? application.withPropertyValues(
                        "raftify.node-id=n1",
                        "raftify.storage.type=memory",
                        "raftify.cluster.peers.n1=127.0.0.1:" + FreePorts.one())
                : notLeader;
        member.withPropertyValues("spring.aop.proxy-target-class=" + classProxies)
                .withUserConfiguration(
                        OnInterface.class,
                        OnSuperclass.class,
                        InheritedImplementation.class,
                        DefaultMethod.class,
                        Generic.class,
                        InheritedGeneric.class,
                        Composed.class,
                        Nested.class,
                        ThroughProxy.class,
                        Triggered.class,
                        Scoped.class,
                        Counter.class)
                .withBean("lambda", Job.class, () -> () -> runs.add("lambda"))
                .run(context -> {
                    if (leader) {
                        await().atMost(Duration.ofMinutes(1))
                                .until(() -> context.getBean(Leadership.class)
                                        .token()
                                        .isPresent());
                    }
                    context.getBeanProvider(Runnable.class).forEach(Runnable::run);
                    context.getBeanProvider(TextHandler.class).forEach(handler -> handler.handle("generic"));
                    context.publishEvent("event");
                    context.getBean(ScheduledTaskHolder.class)
                            .getScheduledTasks()
                            .forEach(task -> task.getTask().getRunnable().run());
                    context.getBean(ThroughProxy.class).call();
                    context.getBean(Scoped.class).run();

                    assertThat(runs)
                            .containsExactlyInAnyOrderElementsOf(
                                    leader
                                            ? List.of(
                                                    "interface",
                                                    "superclass",
                                                    "inherited",
                                                    "default",
                                                    "generic",
                                                    "generic",
                                                    "composed",
                                                    "nested",
                                                    "proxy",
                                                    "event",
                                                    "scheduled",
                                                    "scoped",
                                                    "lambda",
                                                    "everywhere")
                                            : List.of("everywhere"));
                });
    }

    static Stream<Arguments> unsupported() {
        return Stream.of(
                Arguments.of(PrivateMethod.class, "is private"),
                Arguments.of(StaticMethod.class, "is static"),
                Arguments.of(FinalMethod.class, "is final"),
                Arguments.of(FinalImplementation.class, "is final"),
                Arguments.of(FinalClass.class, "is final"),
                Arguments.of(OtherPackage.class, "package-private"),
                Arguments.of(OnInit.class, "lifecycle"),
                Arguments.of(OnDestroy.class, "lifecycle"),
                Arguments.of(OnPropertiesSet.class, "lifecycle"),
                Arguments.of(OnClose.class, "lifecycle"),
                Arguments.of(TemplateMethod.class, "ApplicationObjectSupport"),
                Arguments.of(CallsItself.class, "tick() calls run() on 'this' (LeaderOnlyDeclarationsTests.java:"),
                Arguments.of(CallsThroughHelper.class, "on(String) calls run() on 'this'"),
                Arguments.of(CallsInLambda.class, "on 'this'"),
                Arguments.of(CallsByReference.class, "on 'this'"),
                Arguments.of(CallsFromInnerClass.class, "on 'this'"),
                Arguments.of(CallsFromConstructor.class, "on 'this'"),
                Arguments.of(CallsSuper.class, "on 'this'"),
                Arguments.of(CallsThroughBridge.class, "on 'this'"),
                Arguments.of(CalledBySuperclass.class, "on 'this'"),
                Arguments.of(SchedulesItself.class, "passes 'this'"),
                Arguments.of(SubmitsItself.class, "passes 'this'"));
    }

    @ParameterizedTest
    @MethodSource("unsupported")
    void declarationThatCannotBeEnforcedIsRejected(Class<?> type, String reason) {
        assertRejected(notLeader.withBean("job", type), reason);
    }

    @Test
    void lazyAndPrototypeBeansAreRejectedAtStartup() {
        assertRejected(
                notLeader.withBean("job", FinalMethod.class, FinalMethod::new, bean -> bean.setLazyInit(true)),
                "is final");
        assertRejected(
                notLeader.withBean("job", CallsItself.class, CallsItself::new, bean -> bean.setScope("prototype")),
                "on 'this'");
    }

    @Test
    void namedInitMethodIsRejectedBeforeItRuns() {
        assertRejected(
                notLeader.withBean("job", OnInterface.class, OnInterface::new, bean -> bean.setInitMethodName("run")),
                "lifecycle");
        assertThat(runs).isEmpty();
    }

    @Test
    void beanWithoutAProxyIsRejected() {
        assertRejected(
                notLeader.withInitializer(
                        context -> context.getBeanFactory().registerSingleton("job", new OnInterface())),
                "no proxy");
        ApplicationContextRunner plain = new ApplicationContextRunner().withBean("job", OnInterface.class);
        plain.run(parent -> assertRejected(notLeader.withParent(parent), "no proxy"));
        notLeader.run(parent -> assertRejected(plain.withParent(parent), "no proxy"));
    }

    @Test
    void scheduledMethodInACircularReferenceIsRejected() {
        assertRejected(
                notLeader.withAllowCircularReferences(true).withBean("job", CircularSchedule.class),
                "circular reference");
    }

    @Test
    void otherCircularReferencesAreSupported() {
        assertSkipped(notLeader.withAllowCircularReferences(true).withBean(Circular.class));
    }

    @Test
    void finalMethodBehindAnInterfaceProxyIsSupported() {
        assertSkipped(notLeader
                .withPropertyValues("spring.aop.proxy-target-class=false")
                .withBean(FinalImplementation.class));
    }

    @Test
    void mockIsAccepted() {
        assertSkipped(notLeader.withInitializer(
                context -> context.getBeanFactory().registerSingleton("job", mock(OnInterface.class))));
    }

    private static void assertSkipped(ApplicationContextRunner runner) {
        runner.run(context -> context.getBean(Runnable.class).run());
        assertThat(runs).isEmpty();
    }

    private static void assertRejected(ApplicationContextRunner runner, String reason) {
        runner.run(context -> {
            assertThat(context).hasFailed();
            assertThat(NestedExceptionUtils.getMostSpecificCause(requireNonNull(context.getStartupFailure())))
                    .hasMessageContainingAll("@LeaderOnly", "'job'", reason);
        });
    }

    interface Job extends Runnable {
        @LeaderOnly
        @Override
        void run();
    }

    static class OnInterface implements Job {
        @Override
        public void run() {
            runs.add("interface");
        }
    }

    abstract static class AbstractJob implements Runnable {
        @LeaderOnly
        @Override
        public abstract void run();
    }

    static class OnSuperclass extends AbstractJob {
        @Override
        public void run() {
            runs.add("superclass");
        }
    }

    static class Unannotated {
        public void run() {
            runs.add("inherited");
        }

        public void handle(String value) {
            runs.add(value);
        }
    }

    static class InheritedImplementation extends Unannotated implements Job {}

    interface DefaultJob extends Runnable {
        @LeaderOnly
        @Override
        default void run() {
            runs.add("default");
        }
    }

    static class DefaultMethod implements DefaultJob {}

    interface Handler<T> {
        @LeaderOnly
        void handle(T value);
    }

    interface TextHandler extends Handler<String> {}

    static class Generic implements TextHandler {
        @Override
        public void handle(String value) {
            runs.add(value);
        }
    }

    static class InheritedGeneric extends Unannotated implements TextHandler {}

    @LeaderOnly
    @Retention(RetentionPolicy.RUNTIME)
    @interface ClusterJob {}

    static class Composed implements Runnable {
        @ClusterJob
        @Override
        public void run() {
            runs.add("composed");
        }
    }

    static class Nested implements Job {
        @Override
        public void run() {
            helper();
        }

        private void helper() {
            step();
        }

        @LeaderOnly
        void step() {
            runs.add("nested");
        }
    }

    static class ThroughProxy {
        private final ObjectProvider<ThroughProxy> self;

        ThroughProxy(ObjectProvider<ThroughProxy> self) {
            this.self = self;
        }

        void call() {
            runs.add("everywhere");
            self.getObject().call("proxy");
        }

        @LeaderOnly
        void call(String name) {
            runs.add(name);
        }
    }

    @Configuration
    @EnableScheduling
    static class Triggered {
        @LeaderOnly
        @EventListener
        void on(String event) {
            runs.add(event);
        }

        @LeaderOnly
        @Scheduled(initialDelay = 1, timeUnit = TimeUnit.DAYS)
        void tick() {
            runs.add("scheduled");
        }
    }

    @Scope(value = "prototype", proxyMode = ScopedProxyMode.TARGET_CLASS)
    static class Scoped {
        @LeaderOnly
        public void run() {
            runs.add("scoped");
        }
    }

    /** A nested command is part of the outer one, which every member has to apply. */
    static class Counter {
        @ReplicatedState
        int count;

        @LeaderOnly
        @ReplicatedCommand("counter.clear")
        public void clear() {
            count = 0;
        }

        @ReplicatedCommand("counter.restart")
        public void restart() {
            clear();
            count++;
        }
    }

    static class PrivateMethod {
        @LeaderOnly
        @SuppressWarnings("UnusedMethod")
        private void run() {}
    }

    static class StaticMethod {
        @LeaderOnly
        static void run() {}
    }

    static class FinalMethod {
        @LeaderOnly
        public final void run() {}
    }

    static class FinalImplementation implements Job {
        @Override
        public final void run() {
            runs.add("final");
        }
    }

    static final class FinalClass {
        @LeaderOnly
        void run() {}
    }

    static class OtherPackage extends LeaderOnlyInAnotherPackage {}

    static class OnInit {
        @LeaderOnly
        @PostConstruct
        void run() {}
    }

    static class OnDestroy {
        @LeaderOnly
        @PreDestroy
        void run() {}
    }

    static class OnPropertiesSet implements InitializingBean {
        @LeaderOnly
        @Override
        public void afterPropertiesSet() {}
    }

    static class OnClose implements AutoCloseable {
        @LeaderOnly
        @Override
        public void close() {}
    }

    static class TemplateMethod extends ApplicationObjectSupport {
        @LeaderOnly
        @Override
        protected void initApplicationContext() {}
    }

    static class CallsItself extends OnInterface {
        @Scheduled(fixedDelay = 1000)
        void tick() {
            run();
        }
    }

    static class CallsThroughHelper extends OnInterface {
        @EventListener
        void on(String event) {
            helper();
        }

        private void helper() {
            run();
        }
    }

    static class CallsInLambda extends OnInterface {
        void tick(List<String> items) {
            items.forEach(item -> run());
        }
    }

    static class CallsByReference extends OnInterface {
        AutoCloseable onClose() {
            return this::run;
        }
    }

    static class CallsFromInnerClass extends OnInterface {
        Runnable task() {
            return new Runnable() {
                @Override
                public void run() {
                    CallsFromInnerClass.this.run();
                }
            };
        }
    }

    static class CallsFromConstructor extends OnInterface {
        CallsFromConstructor() {
            run();
        }
    }

    static class CallsSuper extends OnInterface {
        void tick() {
            super.run();
        }
    }

    static class CallsThroughBridge extends Generic {
        void tick() {
            Handler<String> handler = this;
            handler.handle("tick");
        }
    }

    abstract static class Template {
        void tick() {
            step();
        }

        protected abstract void step();
    }

    static class CalledBySuperclass extends Template {
        @LeaderOnly
        @Override
        protected void step() {}
    }

    static class SubmitsItself extends OnInterface {
        void tick(Executor executor) {
            executor.execute(this);
        }
    }

    static class SchedulesItself extends TimerTask {
        @LeaderOnly
        @Override
        public void run() {}

        void start(Timer timer) {
            timer.schedule(this, 1000);
        }
    }

    static class Circular extends OnInterface {
        @Autowired
        @Nullable Circular self;
    }

    static class CircularSchedule extends Circular {
        @LeaderOnly
        @Scheduled(fixedDelay = 1000)
        void tick() {}
    }
}
