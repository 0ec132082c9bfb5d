package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.doThrow;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.leadership.LeaderOnly;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;

/** The context has no member, so a call that passed one of raftify's proxies would not reach the mock. */
@Tag("extended")
@NullMarked
class MocksFromBeanMethodsTests {

    @ParameterizedTest
    @ValueSource(classes = {Command.class, FinalCommand.class, Job.class, JobInterface.class})
    void mockCanBeStubbedAndVerified(Class<? extends Runnable> type) {
        for (boolean classProxies : new boolean[] {true, false}) {
            new ApplicationContextRunner()
                    .withConfiguration(
                            AutoConfigurations.of(AopAutoConfiguration.class, RaftifyAutoConfiguration.class))
                    .withPropertyValues("raftify.enabled=false", "spring.aop.proxy-target-class=" + classProxies)
                    .withBean(Mocking.class, type)
                    .run(context -> {
                        Runnable bean = context.getBean("mocked", type);
                        doThrow(new IllegalStateException("stubbed")).when(bean).run();

                        assertThatThrownBy(bean::run).hasMessage("stubbed");
                        verify(bean).run();
                    });
        }
    }

    static class Mocking {

        private final Class<? extends Runnable> type;

        Mocking(Class<? extends Runnable> type) {
            this.type = type;
        }

        @Bean
        Runnable mocked() {
            return mock(type);
        }
    }

    static class Command implements Runnable {

        @ReplicatedState
        int count;

        @Override
        @ReplicatedCommand("command.run")
        public void run() {
            count++;
        }
    }

    static final class FinalCommand extends Command {}

    static class Job implements Runnable {

        @Override
        @LeaderOnly
        public void run() {}
    }

    interface JobInterface extends Runnable {

        @Override
        @LeaderOnly
        void run();
    }
}
