package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.ClusterChange;
import io.raftify.node.RaftNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;

/** A follower runs the leader's build, but computes other results. It is asked before the log has the leader's note. */
@NullMarked
@Tag("slow")
class FollowerQueryTests {

    private static final Duration DEADLINE = Duration.ofSeconds(60);

    @TempDir
    Path directory;

    @Test
    void queryShowsTheFeeThatTheCallerWasCharged() throws Exception {
        Members members = new Members(3, directory, Charging.class);
        // The members have never agreed on the fee, so it does not count as a setting.
        List.of("n1", "n2").forEach(id -> members.with(id, List.of("tariff.fee=30")));
        members.with("n3", List.of("tariff.fee=3"));
        try (members) {
            startWithLeader(members, "n1");
            Payments odd = members.bean("n3", Payments.class);
            assertThat(odd.lastFee()).isZero();

            assertThat(members.bean("n1", Payments.class).pay()).isEqualTo(30);

            assertThat(odd.lastFee()).isEqualTo(30);
            assertThat(members.bean("n3", RaftNode.class).warnings()).containsKey("statesDiffer");
        }
    }

    @Test
    void resultThatVariesFailsNoQuery() throws Exception {
        try (Members members = new Members(3, directory, Charging.class, "tariff.fee=30")) {
            startWithLeader(members, "n1");

            for (int stamps = 1; stamps <= 20; stamps++) {
                members.bean("n1", Payments.class).stamp();
                for (String id : members.ids()) {
                    assertThat(members.bean(id, Payments.class).stamps()).as(id).isEqualTo(stamps);
                }
            }
            for (String id : members.ids()) {
                assertThat(members.bean(id, RaftNode.class).warnings()).doesNotContainKey("statesDiffer");
            }
        }
    }

    private static void startWithLeader(Members members, String leader) throws Exception {
        members.start().ids().forEach(members::awaitReady);
        members.bean(leader, RaftNode.class)
                .change(ClusterChange.lead(leader), DEADLINE)
                .get();
    }

    @SpringBootConfiguration
    @EnableAutoConfiguration
    static class Charging {
        @Bean
        Tariff tariff() {
            return new Tariff();
        }

        @Bean
        Payments payments(Tariff tariff) {
            return new Payments(tariff);
        }
    }

    static class Tariff {
        @Value("${tariff.fee}")
        private int fee;

        int fee() {
            return fee;
        }
    }

    static class Payments {
        private final Tariff tariff;

        @ReplicatedState
        private int lastFee;

        @ReplicatedState
        private int stamps;

        Payments(Tariff tariff) {
            this.tariff = tariff;
        }

        @ReplicatedCommand("payments.pay")
        public int pay() {
            lastFee = tariff.fee();
            return lastFee;
        }

        @ReplicatedCommand("payments.stamp")
        public long stamp() {
            stamps++;
            return System.nanoTime();
        }

        @ReplicatedQuery
        public int lastFee() {
            return lastFee;
        }

        @ReplicatedQuery
        public int stamps() {
            return stamps;
        }
    }
}
