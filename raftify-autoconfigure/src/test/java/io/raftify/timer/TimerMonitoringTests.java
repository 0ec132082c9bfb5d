package io.raftify.timer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftify.annotation.CommandContext;
import io.raftify.annotation.LeaderEffect;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.replication.ReplicatedBeans;
import io.raftify.replication.ReplicatedStateMachine;
import io.raftify.replication.ReplicationConfiguration;
import io.raftify.replication.ReplicationSettings;
import io.raftify.testnode.SingleMemberNode;
import java.io.IOException;
import java.security.Principal;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.boot.actuate.endpoint.InvalidEndpointRequestException;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.security.authentication.DefaultAuthenticationEventPublisher;

@NullMarked
class TimerMonitoringTests {

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(AopAutoConfiguration.class, RaftifyTimersAutoConfiguration.class))
            .withUserConfiguration(ReplicationConfiguration.class, Wiring.class)
            .withBean(SimpleMeterRegistry.class)
            .withBean(DefaultAuthenticationEventPublisher.class)
            .withPropertyValues("management.endpoints.web.exposure.include=rafttimers");

    static class Wiring {
        @Bean
        ReplicationSettings settings() {
            return new ReplicationSettings("n1", Duration.ofMinutes(1), Duration.ofMinutes(1));
        }

        @Bean(initMethod = "start")
        SingleMemberNode node(ReplicatedBeans beans) {
            return new SingleMemberNode("n1", new ReplicatedStateMachine(beans));
        }
    }

    static class Outbox {
        @ReplicatedState
        int requests;

        @ReplicatedCommand("outbox.add")
        public void add(CommandContext context) {
            context.schedule("send", "request " + ++requests, Duration.ZERO);
        }

        @LeaderEffect("send")
        void send(String key) throws IOException {
            throw new IOException("down");
        }
    }

    record Caller(@Nullable Principal principal) implements SecurityContext {
        @Override
        public @Nullable Principal getPrincipal() {
            return principal;
        }

        @Override
        public boolean isUserInRole(String role) {
            return false;
        }
    }

    @Test
    void failingEffectShowsInMetersHealthAndTheEndpoint() {
        runner.withBean(Outbox.class)
                .withPropertyValues("management.endpoint.rafttimers.show-values=when-authorized")
                .run(context -> {
                    context.getBean(Outbox.class).add(null);

                    MeterRegistry meters = context.getBean(MeterRegistry.class);
                    await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
                        assertThat(meters.get("raftify.timers.failures")
                                        .tags("task", "send", "kind", "effect")
                                        .functionCounter()
                                        .count())
                                .isPositive();
                        assertThat(meters.get("raftify.timers.overdue")
                                        .timeGauge()
                                        .value())
                                .isPositive();
                    });
                    assertThat(meters.get("raftify.timers.pending").gauge().value())
                            .isOne();
                    assertThat(context.getBean(HealthIndicator.class).health().getDetails())
                            .containsEntry("oldestTask", "send");
                    TimersEndpoint endpoint = context.getBean(TimersEndpoint.class);
                    assertThat(endpoint.timers(new Caller(() -> "operator"), null, null)
                                    .timers())
                            .map(TimersEndpoint.RowDescriptor::key)
                            .containsExactly("request 1");
                    assertThat(endpoint.timers(new Caller(null), null, null).timers())
                            .map(TimersEndpoint.RowDescriptor::key)
                            .containsExactly("******");
                    assertThatThrownBy(() -> endpoint.timers(SecurityContext.NONE, null, -1))
                            .isInstanceOf(InvalidEndpointRequestException.class);
                });
    }

    @Test
    void applicationWithoutHandlersReportsOnlyEvents() {
        runner.run(context -> {
            assertThat(context.getBean(HealthIndicator.class).health(false)).isNull();
            assertThat(context.getBean(MeterRegistry.class).getMeters())
                    .map(meter -> meter.getId().getName())
                    .containsExactlyInAnyOrder(
                            "raftify.events.queued",
                            "raftify.events.dropped",
                            "raftify.events.failures",
                            "raftify.events.streams",
                            "raftify.events.streams.dropped",
                            "raftify.watch.waiters");
        });
    }
}
