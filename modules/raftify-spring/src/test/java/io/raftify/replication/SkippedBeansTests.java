package io.raftify.replication;

import static io.raftify.replication.ReplicatedBeanChecksTests.fails;
import static io.raftify.replication.ReplicationTestSupport.commands;
import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.replication.analysis.ClassFiles;
import io.raftify.replication.atomic.BeanFootprint;
import io.raftify.replication.atomic.CommandReach;
import io.raftify.replication.model.ReplicatedBean;
import io.raftify.testnode.SingleMemberNode;
import jakarta.shop.PlatformNamedTill;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.OverridingClassLoader;
import org.springframework.samples.shop.Shop;

/** An annotated bean is replicated or causes an error, whatever its package and however it is declared. */
@NullMarked
class SkippedBeansTests {

    @Test
    void beanInASpringPackageIsReplicated() {
        context(Shop.Till.class).run(context -> {
            assertThat(context.getBean(Shop.Till.class).sell(2)).isEqualTo(2);
            assertThat(commands(context.getBean(SingleMemberNode.class))).hasSize(1);
        });
    }

    @Test
    void beanInASpringPackageIsChecked() {
        fails(context(Shop.SelfInvokingTill.class), "sellOne() calls", "");
        assertThat(ReplicationTestSupport.findings(context(Shop.ClockReadingTill.class)))
                .contains("Instant.now()");
    }

    @Test
    void atomicCommandInASpringPackageIsAnalyzed() {
        context(Shop.Till.class).run(context -> {
            ReplicatedBeans beans = context.getBean(ReplicatedBeans.class);
            ReplicatedBean till = beans.parts().catalog.beans().iterator().next();
            assertThat(CommandReach.of(
                                    till.target(),
                                    beans.commands().get(0),
                                    List.of(BeanFootprint.of(till)),
                                    new ClassFiles())
                            .beans())
                    .containsExactly(till.name());
        });
    }

    @Test
    void beanInAJakartaPackageIsReplicatedAndChecked() {
        context(PlatformNamedTill.class).run(context -> {
            PlatformNamedTill till = context.getBean(PlatformNamedTill.class);
            till.sell(new PlatformNamedTill.Sale(2));

            assertThat(till.sell(new PlatformNamedTill.Sale(3)).cents()).isEqualTo(2);
            assertThat(commands(context.getBean(SingleMemberNode.class))).hasSize(2);
        });
        fails(context(PlatformNamedTill.SelfInvoking.class), "sellOne() calls", "");
    }

    @Test
    void superclassInASpringPackageIsChecked() {
        fails(context(InheritsSelfInvocation.class), "sellOne() calls", "");
    }

    @Test
    void lateBeanThatCannotBeProxiedIsRejectedWhenItIsCreated() {
        context(LazyFinalBean.class)
                .run(context -> assertThatThrownBy(() -> context.getBean("late"))
                        .hasStackTraceContaining("its calls would stay local"));
    }

    @Test
    void productOfAnUntypedFactoryThatCannotBeProxiedIsRejected() {
        context(UntypedFactory.class)
                .run(context -> assertThatThrownBy(() ->
                                context.getBean(context.getBeanNamesForType(UntypedFactory.class)[0].substring(1)))
                        .hasStackTraceContaining("its calls would stay local"));
    }

    @Test
    void beanThatAPostProcessorHidesIsRejected() {
        fails(context(Wrapping.class, Counter.class), "A BeanPostProcessor replaced the bean", "Spring AOP");
    }

    @Test
    void beanWhoseMethodsCannotBeListedIsRejected() throws ClassNotFoundException {
        ClassLoader withoutOption = new OverridingClassLoader(getClass().getClassLoader()) {
            @Override
            protected boolean isEligibleForOverriding(String name) {
                return name.startsWith(SkippedBeansTests.class.getName());
            }

            @Override
            public Class<?> loadClass(String name) throws ClassNotFoundException {
                if (name.equals(Option.class.getName())) {
                    throw new ClassNotFoundException(name);
                }
                return super.loadClass(name);
            }
        };
        Object annotated = BeanUtils.instantiateClass(withoutOption.loadClass(AnnotatedWithOption.class.getName()));
        Object plain = BeanUtils.instantiateClass(withoutOption.loadClass(PlainWithOption.class.getName()));

        fails(
                context().withInitializer(context -> context.getBeanFactory().registerSingleton("bean", annotated)),
                "refers to a class that is missing",
                "Add the dependency");
        context()
                .withInitializer(context -> context.getBeanFactory().registerSingleton("bean", plain))
                .run(context -> assertThat(context).hasNotFailed());
    }

    static class InheritsSelfInvocation extends Shop.SelfInvokingTill {}

    static class Counter implements LongSupplier {

        @ReplicatedState
        private long count;

        @Override
        @ReplicatedCommand("counter.next")
        public long getAsLong() {
            return ++count;
        }
    }

    static final class FinalCounter extends Counter {}

    static class LazyFinalBean {

        @Bean
        @Lazy
        LongSupplier late() {
            return new FinalCounter();
        }
    }

    static class UntypedFactory implements FactoryBean<Object> {

        @Override
        public Object getObject() {
            return new FinalCounter();
        }

        @Override
        public Class<?> getObjectType() {
            return Object.class;
        }
    }

    static class Wrapping implements BeanPostProcessor {

        @Override
        public Object postProcessBeforeInitialization(Object bean, String name) {
            return bean instanceof Counter
                    ? Proxy.newProxyInstance(
                            getClass().getClassLoader(),
                            new Class<?>[] {LongSupplier.class},
                            (proxy, method, arguments) -> method.invoke(bean, arguments))
                    : bean;
        }
    }

    static class Option {}

    static class PlainWithOption {

        void use(Option option) {}
    }

    static class AnnotatedWithOption {

        @ReplicatedCommand("option.use")
        void use(Option option) {}
    }
}
