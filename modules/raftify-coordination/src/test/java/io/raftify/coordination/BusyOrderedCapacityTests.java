package io.raftify.coordination;

import static io.raftify.coordination.TestApplication.MINUTE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.annotation.ReplicatedTimer;
import io.raftify.test.RaftCluster;
import io.raftify.test.RaftClusterNode;
import io.raftify.test.RaftClusterTest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.Import;

/** With {@code take-turns=false}, commands keep the order of their arrival beyond the capacity. */
@NullMarked
@Tag("slow")
@RaftClusterTest(
        classes = BusyOrderedCapacityTests.Application.class,
        storage = "memory",
        timeout = "120s",
        properties = {"raftify.proposal.take-turns=false", Workshop.NO_CHECKS})
class BusyOrderedCapacityTests {

    @Import({Workshop.Application.class, Hold.class})
    static class Application {}

    static class Hold {

        @ReplicatedState
        private String state = "none";

        @ReplicatedCommand("hold.open")
        public void open(CommandContext context) {
            state = "open";
            context.schedule("hold.expire", "hold", Duration.ofSeconds(6));
        }

        @ReplicatedCommand(value = "hold.pay", timeout = "30s")
        public CompletableFuture<String> pay() {
            return CompletableFuture.completedFuture(end("paid"));
        }

        @ReplicatedTimer("hold.expire")
        public void expire(String hold) {
            end("expired");
        }

        private String end(String result) {
            if (state.equals("open")) {
                state = result;
            }
            return state;
        }

        @ReplicatedQuery
        public String state() {
            return state;
        }
    }

    @Test
    void paymentBehindABatchIsNotOvertakenByItsExpiry(RaftCluster cluster) throws InterruptedException {
        TestApplication.awaitAdmission(cluster);
        RaftClusterNode leader = cluster.leader();
        List<RaftClusterNode> followers =
                cluster.nodes().stream().filter(node -> !node.equals(leader)).toList();
        Workshop workshop = followers.get(0).bean(Workshop.class);
        Hold hold = followers.get(0).bean(Hold.class);
        Arrivals rows = new Arrivals(List.of(workshop), (shop, id) -> shop.workWithin30Seconds(id, 100));
        rows.atOnce(1).assertAllSucceed();
        Lease lease = followers
                .get(1)
                .bean(RaftLocks.class)
                .acquire("free", MINUTE, MINUTE)
                .orElseThrow();

        hold.open(null);
        rows.atOnce(120);
        CompletableFuture<String> payment = hold.pay();
        await().atMost(MINUTE).until(() -> workshop.count().join() > 20);
        // The release is late in the order of arrival, so it would make the senders take turns.
        lease.close();

        assertThat(payment).succeedsWithin(MINUTE).isEqualTo("paid");
        rows.assertAllSucceed();
        assertThat(hold.state()).isEqualTo("paid");
    }
}
