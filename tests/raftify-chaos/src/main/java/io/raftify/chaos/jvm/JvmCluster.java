package io.raftify.chaos.jvm;

import io.raftify.chaos.history.Action;
import io.raftify.chaos.round.Await;
import io.raftify.chaos.round.Leaders;
import io.raftify.chaos.round.MemberFaults;
import io.raftify.chaos.round.ObjectStore;
import io.raftify.chaos.round.OperatorRound;
import io.raftify.chaos.round.OverlappingJoins;
import io.raftify.chaos.round.Reply;
import io.raftify.member.FreePorts;
import io.raftify.node.ClusterChange;
import io.raftify.node.NodeStatus;
import io.raftify.node.PeerAddress;
import io.raftify.node.RaftNodeSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.commons.io.FileUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Rig (a): real members in this JVM, with real files and real gRPC, and a network and disks that can be made worse. */
public final class JvmCluster implements OperatorRound.Cluster, OverlappingJoins.Guests, AutoCloseable {

    private static final Duration ELECTION_TIMEOUT = Duration.ofMillis(400);
    private static final int SNAPSHOT_ENTRIES = 300;
    private static final Duration PATIENCE = Duration.ofSeconds(120);

    private static final Logger log = LoggerFactory.getLogger(JvmCluster.class);

    private final Path directory;
    private final long seed;
    private final Duration electionTimeout;
    private final Leaders leaders;
    private final Map<String, PeerAddress> peers = new TreeMap<>();
    private volatile boolean localReads;
    private final Map<String, JvmMember> running = new ConcurrentHashMap<>();
    private final Set<String> replaced = ConcurrentHashMap.newKeySet();
    private final Map<String, PeerAddress> guestAddresses = new TreeMap<>();
    private final Map<String, JvmMember> guests = new ConcurrentHashMap<>();
    private int guestsListed;

    public JvmCluster(int size, Path directory, long seed, Leaders leaders) {
        this(size, directory, seed, leaders, ELECTION_TIMEOUT);
    }

    public JvmCluster(int size, Path directory, long seed, Leaders leaders, Duration electionTimeout) {
        this.electionTimeout = electionTimeout;
        this.directory = directory;
        this.seed = seed;
        this.leaders = leaders;
        List<Integer> ports = FreePorts.find(size);
        for (int i = 0; i < size; i++) {
            peers.put("n" + (i + 1), new PeerAddress("127.0.0.1", ports.get(i)));
        }
        peers.keySet().forEach(this::start);
    }

    /** Reads see what the member called has applied, without asking anybody: what must not be, to see it noticed. */
    JvmCluster withLocalReads() {
        localReads = true;
        return this;
    }

    @Override
    public List<String> members() {
        return List.copyOf(peers.keySet());
    }

    @Override
    public synchronized void start(String name) {
        if (!running.containsKey(name)) {
            running.put(name, launch(name, peers, replaced.contains(name)));
        }
    }

    private JvmMember launch(String name, Map<String, PeerAddress> listed, boolean join) {
        RaftNodeSettings settings = RaftNodeSettings.builder()
                .nodeId(name)
                .clusterName("chaos")
                .dataDir(dataDirectory(name))
                .peers(listed)
                .join(join)
                .electionTimeout(electionTimeout)
                .snapshotEntries(SNAPSHOT_ENTRIES)
                .build();
        return new JvmMember(settings, seed, leaders);
    }

    @Override
    public Path dataDirectory(String name) {
        return directory.resolve(name);
    }

    @Override
    public synchronized Map<String, PeerAddress> listGuests(int count) {
        for (int port : FreePorts.find(count)) {
            guestsListed++;
            guestAddresses.put("g" + guestsListed, new PeerAddress("127.0.0.1", port));
        }
        return new TreeMap<>(guestAddresses);
    }

    @Override
    public synchronized void startGuest(String name, boolean join) {
        Map<String, PeerAddress> listed = new TreeMap<>(peers);
        listed.putAll(guestAddresses);
        guests.put(name, launch(name, listed, join));
    }

    @Override
    public synchronized void stopGuests() {
        guests.values().forEach(JvmMember::stop);
        guests.clear();
        guestAddresses.clear();
    }

    synchronized void stop(String name) {
        JvmMember member = running.remove(name);
        if (member != null) {
            // A disk that hangs would only hold up the stop; that is another test's matter.
            member.disk().heal();
            member.stop();
        }
    }

    @Override
    public boolean change(String asked, ClusterChange change) {
        JvmMember member = running.get(asked);
        if (member == null) {
            return false;
        }
        try {
            member.node().change(change, MemberFaults.CHANGE).join();
            return true;
        } catch (CompletionException notDone) {
            log.debug("{} did not see done: {}", asked, change, notDone);
            return false;
        }
    }

    @Override
    public void replace(String name) {
        stop(name);
        replaced.add(name);
        try {
            FileUtils.deleteDirectory(directory.resolve(name).toFile());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public Duration electionTimeout() {
        return electionTimeout;
    }

    @Override
    public void shutDown(String name) {
        find(name).ifPresent(member -> member.node().handOverLeadership(Duration.ofSeconds(5)));
        stop(name);
    }

    @Override
    public boolean snapshot(String name) {
        return find(name).filter(member -> succeeds(member.node().snapshot())).isPresent();
    }

    @Override
    public boolean forceRecovery(String name) {
        return find(name).filter(member -> succeeds(member.node().recover())).isPresent();
    }

    private static boolean succeeds(CompletableFuture<?> operation) {
        return operation
                .handle((result, failure) -> failure == null)
                .orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS)
                .join();
    }

    Optional<JvmMember> find(String name) {
        return Optional.ofNullable(running.get(name));
    }

    /** The leader of the newest term, if a member knows that it leads; else any member. */
    String leaderOrAny() {
        String found = members().get(0);
        long newest = -1;
        for (Map.Entry<String, JvmMember> member : running.entrySet()) {
            NodeStatus status = member.getValue().status();
            if (status.leading() && status.term() > newest) {
                newest = status.term();
                found = member.getKey();
            }
        }
        return found;
    }

    @Override
    public CompletableFuture<Reply> call(String member, long id, Action action, Duration deadline) {
        JvmMember called = running.get(member);
        if (localReads && called != null && action.verb().isRead()) {
            return CompletableFuture.completedFuture(
                    Reply.returned(called.objects().read(action)));
        }
        return called == null
                ? CompletableFuture.completedFuture(Reply.notApplied("the rig has stopped " + member))
                : called.calls().call(id, action, deadline);
    }

    @Override
    public void reset(long id) {
        // Every round has members and disks of its own.
        awaitLeader();
    }

    private void awaitLeader() {
        Await.until(
                "a leader, and members that need not wait for all others any more",
                PATIENCE,
                () -> running.values().stream()
                                        .anyMatch(member -> member.status().leading())
                                && running.values().stream()
                                        .allMatch(member -> member.status().term() > 0)
                        ? null
                        : "nobody leads, or some member has not heard of a leader");
    }

    @Override
    public @Nullable Sight look(String member) {
        JvmMember looked = running.containsKey(member) ? running.get(member) : guests.get(member);
        if (looked == null) {
            return null;
        }
        NodeStatus status = looked.status();
        return new Sight(status.leading(), status.term(), status.appliedIndex(), status.caughtUp(), status.failure());
    }

    private ObjectStore objects(String member) {
        return Objects.requireNonNull(running.get(member), member).objects();
    }

    @Override
    public Map<Long, Long> digests(String member) {
        return objects(member).digests();
    }

    @Override
    public Applied applied(String member) {
        return new Applied(objects(member).applied(), objects(member).appliedTwice(), null);
    }

    void healNetwork() {
        running.values().forEach(member -> member.network().healAll());
    }

    @Override
    public void recover() {
        healNetwork();
        running.values().forEach(member -> member.disk().heal());
        running.values().forEach(JvmMember::unblockApplying);
        for (String name : members()) {
            if (find(name).map(member -> member.status().failure()).isPresent()) {
                stop(name);
            }
        }
        MemberFaults membership = new MemberFaults(this);
        Await.until("all members have applied the same", PATIENCE, () -> {
            // A member may fail late, by a fault that has ended; a restart is all it needs.
            for (String name : members()) {
                if (find(name).map(member -> member.status().failure()).isPresent()) {
                    stop(name);
                    start(name);
                }
            }
            String missing = membership.restore();
            if (missing != null) {
                return missing;
            }
            Set<Long> applied = new TreeSet<>();
            boolean caughtUp = true;
            int leading = 0;
            for (JvmMember member : running.values()) {
                NodeStatus status = member.status();
                applied.add(status.appliedIndex());
                caughtUp &= status.caughtUp();
                leading += status.leading() ? 1 : 0;
            }
            return applied.size() == 1 && caughtUp && leading == 1
                    ? null
                    : "applied " + applied + ", caught up: " + caughtUp + ", leading: " + leading;
        });
    }

    @Override
    public boolean running(String member) {
        return running.containsKey(member);
    }

    @Override
    public void close() {
        stopGuests();
        members().forEach(this::stop);
    }
}
