package io.raftify.test;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.RaftNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Import;

/** Commands store one object many times. A restarted member has a copy of it for the earlier commands, and must still agree. */
@NullMarked
@Tag("extended")
@RaftClusterTest(classes = StoredConstantsTests.Member.class)
class StoredConstantsTests {

    @EnableAutoConfiguration
    @Import(Tenants.class)
    static class Member {}

    record Plan(String name, List<String> features) {
        static final Plan FREE = new Plan("free", List.of("reports"));
    }

    record Limits(List<Integer> steps) {}

    record Tenant(Plan plan, Limits limits) {}

    static class Tenants {

        private final Limits defaults = new Limits(List.of(1, 2));

        @ReplicatedState
        private final Map<String, Plan> plans = new TreeMap<>();

        @ReplicatedState
        private final List<Tenant> tenants = new ArrayList<>();

        @ReplicatedCommand("tenants.add")
        public void add(String id) {
            plans.put(id, Plan.FREE);
            tenants.add(new Tenant(Plan.FREE, defaults));
        }

        @ReplicatedQuery
        public int count() {
            return plans.size();
        }
    }

    @Test
    void memberAgreesAfterASnapshotAndAfterAReplay(RaftCluster cluster) {
        Tenants tenants = cluster.leader().bean(Tenants.class);
        RaftClusterNode follower = cluster.follower();
        tenants.add("first");
        cluster.awaitAgreement();
        follower.bean(RaftNode.class).snapshot().join();
        tenants.add("second");
        cluster.awaitAgreement();

        cluster.kill(follower);
        cluster.restart(follower);
        follower.awaitReady();
        tenants.add("third");

        cluster.awaitAgreement();
        assertThat(follower.bean(Tenants.class).count()).isEqualTo(3);
    }
}
