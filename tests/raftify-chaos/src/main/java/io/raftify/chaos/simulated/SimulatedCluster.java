package io.raftify.chaos.simulated;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftify.chaos.history.Action;
import io.raftify.chaos.round.Leaders;
import io.raftify.chaos.round.ObjectStore;
import io.raftify.chaos.round.Reply;
import io.raftify.chaos.round.Subject;
import io.raftify.chaos.simulated.Simulation.Life;
import io.raftify.member.MemberParts;
import io.raftify.node.NodeStatus;
import io.raftify.node.PeerAddress;
import io.raftify.node.RaftNode;
import io.raftify.node.RaftNodeListener;
import io.raftify.node.RaftNodeSettings;
import io.raftify.node.StorageType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Members whose processes, disks and network are simulated. */
final class SimulatedCluster implements Subject {

    /** Members look at deadlines so often. */
    private static final Duration LATEST = Duration.ofMillis(20);

    private static final Duration PATIENCE = Duration.ofMinutes(3);

    private final Simulation simulation;
    private final Leaders leaders;
    private final SimulatedNetwork network = new SimulatedNetwork();
    private final Map<String, Member> members = new TreeMap<>();

    SimulatedCluster(Simulation simulation, Leaders leaders, int size) {
        this.simulation = simulation;
        this.leaders = leaders;
        for (int i = 1; i <= size; i++) {
            members.put("n" + i, new Member("n" + i));
        }
        members.values().forEach(Member::start);
    }

    SimulatedNetwork network() {
        return network;
    }

    /** One process after another with the same name, and mostly the same disk. */
    final class Member {

        private final String name;
        private final Set<CompletableFuture<Reply>> callers = new LinkedHashSet<>();
        private SimulatedDisk disk = new SimulatedDisk();
        private Life life = new Life();
        private ObjectStore objects = new ObjectStore();
        private @Nullable RaftNode node;

        Member(String name) {
            this.name = name;
        }

        void start() {
            if (node != null) {
                return;
            }
            life = new Life();
            objects = new ObjectStore();
            simulation.in(life, () -> {
                RaftNodeSettings.Builder settings = RaftNodeSettings.builder()
                        .nodeId(name)
                        .clusterName("simulated")
                        .storageType(StorageType.MEMORY)
                        .electionTimeout(Duration.ofSeconds(3))
                        .snapshotEntries(20)
                        .snapshotBytes(0);
                members.keySet().forEach(each -> settings.peer(each, new PeerAddress(each, 1)));
                SimulatedDisk found = disk;
                RaftNode started = new MemberParts(
                                any -> found,
                                any -> network.transport(name),
                                parts -> new SimulatedEngine(parts, found))
                        .create(settings.build(), objects);
                started.addListener(new RaftNodeListener() {
                    @Override
                    public void leaderChanged(long term, @Nullable String leaderId) {
                        if (name.equals(leaderId)) {
                            leaders.led(name, term);
                        }
                    }
                });
                started.start();
                node = started;
            });
        }

        /** As by {@code kill -9}, or a power cut. */
        void kill() {
            life.end();
            network.gone(name);
            node = null;
            disk = disk.afterCrash();
            List<CompletableFuture<Reply>> left = List.copyOf(callers);
            callers.clear();
            left.forEach(caller -> caller.complete(Reply.unknown("its process has ended")));
        }

        /** As by an operator. */
        void stop() {
            RaftNode stopping = node;
            if (stopping != null) {
                simulation.in(life, stopping::close);
            }
            kill();
        }

        void loseDisk() {
            kill();
            disk = new SimulatedDisk();
        }

        void failDisk() {
            disk.fail();
        }

        void skewClock(Duration by) {
            life.skewMillis = by.toMillis();
        }

        void handOver() {
            RaftNode leading = node;
            if (leading != null) {
                simulation.in(life, () -> leading.handOverLeadership(Duration.ofSeconds(1)));
            }
        }

        private CompletableFuture<Reply> call(long id, Action action, Duration deadline) {
            RaftNode called = node;
            if (called == null) {
                return CompletableFuture.completedFuture(Reply.notApplied("it does not run"));
            }
            CompletableFuture<Reply> reply = new CompletableFuture<>();
            callers.add(reply);
            long latest = simulation.now() + deadline.plus(LATEST).toNanos();
            simulation.in(
                    life,
                    () -> answer(called, id, action, deadline).whenComplete((value, failure) -> {
                        if (!callers.remove(reply)) {
                            return;
                        }
                        try {
                            Reply told = Reply.of(name, action, value, failure);
                            if (simulation.now() > latest) {
                                throw new UnpromisedException(
                                        name + " answered after the deadline: " + action + " -> " + told);
                            }
                            reply.complete(told);
                        } catch (UnpromisedException offence) {
                            reply.completeExceptionally(offence);
                        }
                    }));
            return reply;
        }

        private CompletableFuture<String> answer(RaftNode called, long id, Action action, Duration deadline) {
            ObjectStore own = objects;
            return switch (action.verb()) {
                case READ -> called.readIndex(deadline).thenApply(index -> own.read(action));
                case LEASE_READ -> called.leaseReadIndex(deadline).thenApply(index -> own.read(action));
                default ->
                    called.propose(ObjectStore.command(id, action), deadline)
                            .thenApply(bytes -> new String(bytes, UTF_8));
            };
        }
    }

    Member member(String name) {
        return Objects.requireNonNull(members.get(name));
    }

    @Override
    public List<String> members() {
        return List.copyOf(members.keySet());
    }

    @Override
    public CompletableFuture<Reply> call(String member, long id, Action action, Duration deadline) {
        return member(member).call(id, action, deadline);
    }

    /** Every round has a cluster of its own. */
    @Override
    public void reset(long id) {}

    @Override
    public @Nullable Sight look(String member) {
        RaftNode node = member(member).node;
        if (node == null) {
            return null;
        }
        NodeStatus status = node.status();
        return new Sight(status.leading(), status.term(), status.appliedIndex(), status.caughtUp(), status.failure());
    }

    @Override
    public Map<Long, Long> digests(String member) {
        return member(member).objects.digests();
    }

    @Override
    public Applied applied(String member) {
        ObjectStore objects = member(member).objects;
        return new Applied(objects.applied(), objects.appliedTwice(), null);
    }

    @Override
    public boolean running(String member) {
        return member(member).node != null;
    }

    /** @throws IllegalStateException if they do not come to the same */
    @Override
    public void recover() {
        network.heal();
        long end = simulation.now() + PATIENCE.toNanos();
        List<String> sights = new ArrayList<>();
        do {
            members.values().forEach(this::restartIfFailed);
            simulation.runUntil(simulation.now() + TimeUnit.SECONDS.toNanos(1));
            sights.clear();
            members.keySet().forEach(name -> sights.add(name + " " + look(name)));
            if (level()) {
                return;
            }
        } while (simulation.now() < end);
        throw new IllegalStateException("After " + PATIENCE + " without faults, members are not level: " + sights);
    }

    private void restartIfFailed(Member member) {
        Sight sight = look(member.name);
        if (sight != null && sight.failure() != null) {
            member.kill();
        }
        member.start();
    }

    private boolean level() {
        List<Sight> sights = new ArrayList<>();
        for (String name : members.keySet()) {
            Sight sight = look(name);
            if (sight == null || sight.failure() != null || !sight.caughtUp()) {
                return false;
            }
            sights.add(sight);
        }
        return sights.stream().anyMatch(Sight::leading)
                && sights.stream().mapToLong(Sight::appliedIndex).distinct().count() == 1;
    }
}
