package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.micrometer.core.instrument.MeterRegistry;
import io.raftify.actuate.RaftMetrics;
import io.raftify.annotation.IdempotencyKey;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.ClusterClock;
import io.raftify.node.RaftNode;
import io.raftify.node.ReadUnavailableException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

@NullMarked
class ClockAndMetersTests {
    @TempDir
    Path directory;

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class App {
        @Bean
        Payments payments() {
            return new Payments();
        }

        @Bean
        Clock clock() {
            return Clock.systemUTC();
        }
    }

    static class Payments {
        @ReplicatedState
        private long count;

        @ReplicatedCommand("payments.pay")
        public long pay(@IdempotencyKey String key) {
            return ++count;
        }
    }

    @Test
    void metersExistFromStartupAndTheApplicationsOwnClockIsStillInjected() {
        try (Members members = new Members(1, directory, App.class).start()) {
            MeterRegistry registry = members.bean("n1", MeterRegistry.class);
            assertThat(registry.get("raftify.divergences").counter().count()).isZero();
            assertThat(registry.get("raftify.proposals")
                            .tag("command", "payments.pay")
                            .timers())
                    .hasSize(4)
                    .allMatch(timer -> timer.count() == 0);

            members.bean("n1", Payments.class).pay("a");

            assertThat(registry.get(RaftMetrics.KEYS).gauge().value()).isEqualTo(1);
            assertThat(registry.get(RaftMetrics.KEY_EVICTIONS).functionCounter().count())
                    .isZero();
            for (String gauge : List.of(RaftMetrics.CLOCK_SKEW, RaftMetrics.CLOCK_LEAD, RaftMetrics.OLDEST_KEY_AGE)) {
                assertThat(registry.get(gauge).timeGauge().value(TimeUnit.MINUTES))
                        .isBetween(-5.0, 5.0);
            }
            assertThat(members.bean("n1", InstantSource.class)).isEqualTo(Clock.systemUTC());
            ClusterClock clock = members.bean("n1", ClusterClock.class);
            assertThat(clock.millis()).isCloseTo(System.currentTimeMillis(), within(300_000L));
            members.bean("n1", RaftNode.class).close();
            assertThatThrownBy(clock::instant).isInstanceOf(ReadUnavailableException.class);
        }
    }
}
