package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.replication.ReplicatedBeans;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.samples.office.Office;

/** The auto-configuration treats beans in a package that begins like Spring's own as any others. */
@NullMarked
class SpringPackageBeansTests {

    private final ApplicationContextRunner autoConfigured = new ApplicationContextRunner()
            .withPropertyValues("raftify.enabled=false")
            .withConfiguration(AutoConfigurations.of(AopAutoConfiguration.class, RaftifyAutoConfiguration.class));

    @Test
    void leaderOnlyMethodsInASpringPackageFollowTheOrdinaryRules() {
        autoConfigured
                .withUserConfiguration(Office.Report.class)
                .run(context -> assertThat(context).hasNotFailed());
        autoConfigured
                .withUserConfiguration(Office.SelfInvokingReport.class)
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("calls send() on 'this'"));
    }

    @Test
    void lazyInitializationFindsABeanThatASpringPackageDeclaresByItsInterface() {
        autoConfigured
                .withInitializer(context ->
                        context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor()))
                .withUserConfiguration(Office.DeclaredByInterface.class)
                .run(context -> assertThat(
                                context.getBean(ReplicatedBeans.class).commands())
                        .hasSize(1));
    }
}
