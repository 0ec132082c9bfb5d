package io.raftify.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.raftify.annotation.IdempotencyKey;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.IdempotencyKeyReusedException;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

@NullMarked
@Tag("slow")
@RaftClusterTest(
        nodes = 1,
        classes = KeysAcrossBuildsTests.Before.class,
        timeout = "120s",
        properties = "raftify.proposal.timeout=60s")
@SuppressWarnings("SameNameButDifferent") // Two builds of the same types.
class KeysAcrossBuildsTests {

    private static final ApplicationVersion BEFORE = ApplicationVersion.current();
    private static final ApplicationVersion AFTER = ApplicationVersion.of(After.class);

    @Test
    void retryMatchesAfterANullFieldWasAddedOrRemoved(RaftCluster cluster) {
        cluster.startOver(BEFORE);
        assertThat(payBefore(cluster, "a", 5, null)).isEqualTo(1);

        cluster.deploy(AFTER);
        assertThat(payAfter(cluster, "a", 5, null, null)).isEqualTo(1);
        assertReused(() -> payAfter(cluster, "a", 6, null, null));
        assertReused(() -> payAfter(cluster, "a", 5, null, "note"));
        assertThat(payAfter(cluster, "b", 5, "ann", null)).isEqualTo(2);
        assertReused(() -> payAfter(cluster, "b", 5, null, "ann"));

        cluster.deploy(BEFORE);
        assertThat(payBefore(cluster, "b", 5, "ann")).isEqualTo(2);
        assertReused(() -> payBefore(cluster, "b", 5, null));
        assertThat(payBefore(cluster, "c", 5, null)).isEqualTo(3);
    }

    private static void assertReused(Runnable call) {
        assertThatExceptionOfType(IdempotencyKeyReusedException.class).isThrownBy(call::run);
    }

    private static int payBefore(RaftCluster cluster, String key, int amount, @Nullable String payer) {
        Before.Payment payment = new Before.Payment(amount, payer);
        return cluster.leader().bean(Before.Till.class).pay(key, payment, Set.of(payment));
    }

    private static int payAfter(
            RaftCluster cluster, String key, int amount, @Nullable String payer, @Nullable String note) {
        After.Payment payment = new After.Payment(amount, note, payer, Optional.empty());
        return cluster.leader().bean(After.Till.class).pay(key, payment, Set.of(payment));
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Before {

        sealed interface Part permits Payment {}

        record Payment(int amount, @Nullable String payer) implements Part {}

        static class Till {

            @ReplicatedState
            private int count;

            @ReplicatedCommand("till.pay")
            public int pay(@IdempotencyKey String key, Payment payment, Set<Part> parts) {
                return ++count;
            }
        }

        @Bean
        Till till() {
            return new Till();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class After {

        sealed interface Part permits Payment {}

        record Payment(
                int amount, @Nullable String note, @Nullable String payer, Optional<String> coupon) implements Part {}

        static class Till {

            @ReplicatedState
            private int count;

            @ReplicatedCommand("till.pay")
            public int pay(@IdempotencyKey String key, Payment payment, Set<Part> parts) {
                return ++count;
            }
        }

        @Bean
        Till till() {
            return new Till();
        }
    }
}
