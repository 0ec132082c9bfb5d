package io.raftify.coordination;

import static io.raftify.coordination.TestApplication.MINUTE;
import static org.awaitility.Awaitility.await;

import io.raftify.annotation.IdempotencyKey;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.leadership.LeaderOnly;
import io.raftify.leadership.Leadership;
import io.raftify.node.ClusterChange;
import io.raftify.node.RaftNode;
import io.raftify.replication.StoredMap;
import io.raftify.test.RaftCluster;
import io.raftify.test.RaftClusterNode;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Import;

/** Its commands occupy the apply thread for a given time without using a processor, so the capacity does not depend on the machine. */
@NullMarked
class Workshop {

    static final String NO_CHECKS = "raftify.determinism.check=off";

    /** A long query lasts until this completes. */
    static volatile CompletableFuture<Boolean> queryEnds = new CompletableFuture<>();

    @Import({TestApplication.class, Workshop.class, Auditor.class})
    static class Application {}

    static class Auditor {

        private final Workshop workshop;
        private final ObjectProvider<Leadership> leadership;

        Auditor(Workshop workshop, ObjectProvider<Leadership> leadership) {
            this.workshop = workshop;
            this.leadership = leadership;
        }

        @LeaderOnly
        public void audit(CompletableFuture<OptionalLong> token) {
            workshop.longQuery();
            token.complete(leadership.getObject().token());
        }
    }

    @Value("${raftify.deployment.revision:1}")
    private int revision;

    /** The ids by their position. The test kit would hash a list in the heap after every command. */
    @ReplicatedState
    private final StoredMap<Integer, Long> done = StoredMap.create();

    /** A member that has just won an election hands over when a long query begins. One that was handed the leadership keeps it. */
    static void appointLeader(RaftCluster cluster) {
        RaftClusterNode successor = cluster.follower();
        successor
                .bean(RaftNode.class)
                .change(ClusterChange.lead(successor.id()), MINUTE)
                .join();
        await().atMost(MINUTE).until(() -> cluster.leader().equals(successor));
        TestApplication.awaitAdmission(cluster);
    }

    @ReplicatedCommand("workshop.work")
    public CompletableFuture<Integer> work(long id, int millis) {
        return run(id, millis);
    }

    @ReplicatedCommand(value = "workshop.work-soon", timeout = "500ms")
    public CompletableFuture<Integer> workSoon(long id, int millis) {
        return run(id, millis);
    }

    @ReplicatedCommand(value = "workshop.work-in-30s", timeout = "30s")
    public CompletableFuture<Integer> workWithin30Seconds(long id, int millis) {
        return run(id, millis);
    }

    @ReplicatedCommand(value = "workshop.work-in-90s", timeout = "90s")
    public CompletableFuture<Integer> workWithin90Seconds(long id, int millis) {
        return run(id, millis);
    }

    @ReplicatedCommand("workshop.work-once")
    public CompletableFuture<Integer> workOnce(@IdempotencyKey String key, long id, int millis) {
        return run(id, millis);
    }

    private CompletableFuture<Integer> run(long id, int millis) {
        try {
            // Reading a clock would make the command erratic, so that the members compare their states after it.
            Thread.sleep(millis);
        } catch (InterruptedException closing) {
            throw new IllegalStateException(closing);
        }
        done.put(done.size(), id);
        return CompletableFuture.completedFuture(revision);
    }

    @ReplicatedQuery
    public List<Long> done() {
        return List.copyOf(done.values());
    }

    @ReplicatedQuery
    public CompletableFuture<Integer> count() {
        return CompletableFuture.completedFuture(done.size());
    }

    @ReplicatedQuery
    public boolean longQuery() {
        return queryEnds.join();
    }
}
