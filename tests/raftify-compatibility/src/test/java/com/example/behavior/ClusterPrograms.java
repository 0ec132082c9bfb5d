package com.example.behavior;

import static com.example.behavior.Observations.happensWithin;
import static com.example.behavior.Observations.outcomeOf;
import static com.example.behavior.Observations.waitFor;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.RaftNode;
import io.raftify.node.RaftNodeListener;
import io.raftify.replication.StateDivergence;
import io.raftify.replication.StoredMap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.EventListener;
import org.springframework.stereotype.Component;

/** The format level, deployments, divergence and the life of a member. */
final class ClusterPrograms {

    private static final String LEVEL = "New clusters start at";
    private static final String STANDBYS = "stands by instead of stopping";
    private static final List<Class<?>> COUNTER = List.of(Counter.class);

    private ClusterPrograms() {}

    @Program(notices = LEVEL, onPreview4 = "level 3, no upgrade pending", onPreview5 = "level 4, no upgrade pending")
    static String levelOfANewCluster(Applications applications) {
        ApplicationContext member = applications.member(COUNTER);
        member.getBean(Counter.class).add(1);
        RaftNode node = member.getBean(RaftNode.class);
        return "level " + node.formatLevel() + (node.formatStatus().upgradePending() ? ", an" : ", no")
                + " upgrade pending";
    }

    @Program(notices = LEVEL, onPreview4 = "level 3", onPreview5 = "level 4")
    static String upgradeOfAnOlderCluster(Applications applications) {
        try (ConfigurableApplicationContext older = applications.member(COUNTER, "raftify.format.max-level=2")) {
            older.getBean(Counter.class).add(1);
        }
        RaftNode node = applications.member(COUNTER).getBean(RaftNode.class);
        node.upgradeFormat(Duration.ofMinutes(1)).join();
        return "level " + node.formatLevel();
    }

    static class Numbers {

        @ReplicatedState
        private final StoredMap<Integer, Integer> squares = StoredMap.create();

        @ReplicatedCommand("numbers.fill")
        public int fill(int count) {
            for (int i = 0; i < count; i++) {
                squares.put(i, i * i);
            }
            return squares.size();
        }
    }

    @Program(notices = LEVEL, onPreview4 = "IllegalStateException", onPreview5 = "400000")
    static String commandWithManySmallWrites(Applications applications) {
        Numbers numbers = applications.member(List.of(Numbers.class)).getBean(Numbers.class);
        return outcomeOf(() -> numbers.fill(400_000));
    }

    @Program(notices = "MAX_ANNOUNCEMENT_BYTES", onPreview4 = "51200 bytes", onPreview5 = "51200 bytes")
    static String announcementNearTheFormerLimit(Applications applications) {
        List<ConfigurableApplicationContext> members = applications.cluster(2, COUNTER);
        members.get(0).getBean(RaftNode.class).announce("catalog", new byte[50 << 10]);
        RaftNode other = members.get(1).getBean(RaftNode.class);
        waitFor(() -> other.announced("n1", "catalog") != null);
        byte[] received = other.announced("n1", "catalog");
        return (received == null ? 0 : received.length) + " bytes";
    }

    /** The next build of the counter. */
    @Component("counter")
    static class ResettableCounter extends Counter {

        @ReplicatedCommand("counter.reset")
        public int reset() {
            count = 0;
            return count;
        }
    }

    @Program(notices = STANDBYS, onPreview4 = "UnsupportedCommandException", onPreview5 = "0")
    static String newCommandThatAMajorityHas(Applications applications) {
        List<ConfigurableApplicationContext> members = deployTo(2, applications);
        return outcomeOf(members.get(0).getBean(ResettableCounter.class)::reset);
    }

    private static List<ConfigurableApplicationContext> deployTo(int count, Applications applications) {
        List<ConfigurableApplicationContext> members = new ArrayList<>(applications.cluster(3, COUNTER));
        members.get(0).getBean(Counter.class).add(1);
        for (int i = 0; i < count; i++) {
            members.get(i).close();
            members.set(i, applications.member(i + 1, 3, List.of(ResettableCounter.class)));
        }
        return members;
    }

    static class Tokens {

        @ReplicatedState
        private final List<UUID> issued = new ArrayList<>();

        @ReplicatedCommand("tokens.issue")
        public void issue() {
            issued.add(UUID.randomUUID());
        }
    }

    static class Alarm {

        final CompletableFuture<StateDivergence> raised = new CompletableFuture<>();

        @EventListener
        void on(StateDivergence divergence) {
            raised.complete(divergence);
        }
    }

    @Program(
            notices = "A command that is not deterministic",
            onPreview4 = "the cluster stops",
            onPreview5 = "the command is disabled",
            notRestored =
                    "Only a faulty program notices, and it had an outage. raftify.repair.from-leader=false restores that.")
    static String commandThatIsNotDeterministic(Applications applications) {
        List<ConfigurableApplicationContext> members = applications.cluster(3, List.of(Tokens.class, Alarm.class));
        members.get(0).getBean(Tokens.class).issue();
        waitFor(() -> members.stream()
                .anyMatch(member -> member.getBean(Alarm.class).raised.isDone()));
        return happensWithin(
                        Duration.ofSeconds(15),
                        () -> members.stream()
                                .anyMatch(member -> member.getBean(RaftNode.class)
                                        .warnings()
                                        .containsKey("commandsDisabled")))
                ? "the command is disabled"
                : "the cluster stops";
    }

    @Program(
            notices = "A shutdown during a command",
            onPreview4 = "no snapshot",
            onPreview5 = "a snapshot",
            notRestored = "Without the snapshot, the next build replayed old commands with new code.")
    static String shutdownDuringALongCommand(Applications applications) {
        List<Class<?>> beans = List.of(ClientPrograms.Workshop.class, Gate.class);
        ConfigurableApplicationContext member = applications.member(beans, "raftify.snapshot.shutdown-timeout=60s");
        Gate gate = member.getBean(Gate.class);
        var unused = member.getBean(ClientPrograms.Workshop.class).work();
        waitFor(() -> gate.arrivals() == 1);
        CompletableFuture<Void> closed = CompletableFuture.runAsync(member::close);
        happensWithin(Duration.ofSeconds(5), closed::isDone);
        gate.open();
        closed.join();

        RaftNode restarted = applications.member(List.of(Finished.class)).getBean(RaftNode.class);
        return restarted.status().snapshotIndex() > 0 ? "a snapshot" : "no snapshot";
    }

    /** The workshop, with work that ends at once. */
    @Component("workshop")
    static class Finished extends ClientPrograms.Workshop {

        Finished() {
            super(openGate());
        }

        private static Gate openGate() {
            Gate gate = new Gate();
            gate.open();
            return gate;
        }
    }

    static class TenantListener implements RaftNodeListener {

        static final InheritableThreadLocal<String> TENANT = new InheritableThreadLocal<>();

        final CompletableFuture<String> seen = new CompletableFuture<>();

        TenantListener(RaftNode node) {
            node.addListener(this);
        }

        @Override
        public void leaderChanged(long term, @Nullable String leaderId) {
            seen.complete(String.valueOf(TENANT.get()));
        }
    }

    @Program(
            notices = "no longer inherit the thread locals",
            onPreview4 = "acme",
            onPreview5 = "null",
            notRestored =
                    "The value was that of whichever thread had started the listener's thread, such as another user's request.")
    static String inheritedThreadLocalOfAListener(Applications applications) {
        TenantListener.TENANT.set("acme");
        try {
            return applications
                    .member(List.of(Counter.class, TenantListener.class))
                    .getBean(TenantListener.class)
                    .seen
                    .join();
        } finally {
            TenantListener.TENANT.remove();
        }
    }
}
