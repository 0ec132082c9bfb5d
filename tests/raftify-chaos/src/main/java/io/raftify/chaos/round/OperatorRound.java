package io.raftify.chaos.round;

import io.raftify.chaos.history.History;
import io.raftify.node.ClusterChange;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A round of random operator actions, mistaken ones included, under load. At most one member is stopped, so that only the cluster's own
 * decisions can cost it the quorum. Checks availability as well as safety. Some rounds then stop all members, to check the
 * return of a former disk for safety alone.
 */
public final class OperatorRound {

    /** How the offence of a round begins in which writes stopped for too long. */
    public static final String OUTAGE = "no write succeeded for";

    private static final int ELECTION_TIMEOUTS = 3;
    private static final int CALLS_PER_SECOND = 120;
    private static final int ACTIONS_PER_PHASE = 2;
    /** Includes the start of a process, which can take minutes on a busy machine. */
    static final Duration PATIENCE = Duration.ofMinutes(5);

    private static final String UNKNOWN = "typo";

    /** Keeps the calls of a repeated seed apart from those of its first run on the same cluster. */
    private static final AtomicLong RUNS = new AtomicLong();

    /** What an operator can do besides changing the membership. */
    public interface Cluster extends Subject, MemberFaults.Cluster {

        @Override
        List<String> members();

        Duration electionTimeout();

        Path dataDirectory(String member);

        /** Stops a member gracefully. */
        void shutDown(String member);

        /** Returns whether the member wrote a snapshot. */
        boolean snapshot(String member);

        /** Returns whether the member began a new cluster on its own. */
        boolean forceRecovery(String member);
    }

    private final Cluster cluster;
    private final long seed;
    private final SplittableRandom random;
    private final List<String> actions = new ArrayList<>();
    private final List<String> offences = new ArrayList<>();
    private @Nullable String stopped;

    public OperatorRound(Cluster cluster, long seed) {
        this.cluster = cluster;
        this.seed = seed;
        this.random = new SplittableRandom(seed);
    }

    public Round.Outcome play(Leaders leaders, Duration callDeadline) {
        long run = RUNS.incrementAndGet();
        cluster.reset(run);
        restore();
        Clients clients = new Clients(cluster, callDeadline, run);
        Availability availability = clients.startOnEachMember(CALLS_PER_SECOND, random.split());
        History history;
        try {
            operate();
            FormerDisks disks = cluster.members().size() > 2 && random.nextBoolean() ? switchDisks() : null;
            availability.endOutage();
            Duration outage = availability.longestOutageWhileRunning();
            actions.add("longest outage " + availability.longestOutage().toMillis() + " ms");
            if (outage.compareTo(cluster.electionTimeout().multipliedBy(ELECTION_TIMEOUTS)) > 0) {
                offences.add(OUTAGE + " " + outage.toMillis() + " ms");
            }
            if (disks != null) {
                offences.addAll(disks.returnWithoutTheMajority(availability));
            }
        } finally {
            history = clients.stop();
        }
        clients.healAndCheck();
        offences.addAll(clients.offences());
        offences.addAll(Judge.offences(cluster, leaders, history));
        return new Round.Outcome(seed, actions, history, leaders.terms(), offences);
    }

    private void operate() {
        String member = anyMember();
        if (cluster.forceRecovery(member)) {
            offences.add(member + " left a healthy cluster to begin a new one");
        }
        if (cluster.members().size() > 2 && random.nextInt(3) > 0) {
            cluster.shutDown(member);
            stopped = member;
            actions.add("stop " + member);
            if (random.nextInt(3) == 0) {
                cluster.replace(member);
                actions.add("wipe " + member);
            }
        }
        act();
        if (stopped != null) {
            cluster.start(member);
            stopped = null;
            actions.add("start " + member);
        }
        act();
        restore();
    }

    private FormerDisks switchDisks() {
        FormerDisks disks = new FormerDisks(cluster, anyMember(), random, actions);
        for (int left = random.nextInt(3); left >= 0; left--) {
            disks.switchDisk();
            if (left == 0 || random.nextInt(3) > 0) {
                restore();
            }
        }
        return disks;
    }

    private void act() {
        if (cluster instanceof OverlappingJoins.Guests guests && random.nextInt(3) == 0) {
            new OverlappingJoins(cluster, guests, running(), actions).play(random);
        }
        for (int i = 0; i < ACTIONS_PER_PHASE; i++) {
            String target = random.nextInt(8) == 0 ? UNKNOWN : anyMember();
            boolean absent = target.equals(UNKNOWN) || target.equals(stopped);
            switch (random.nextInt(10)) {
                case 0, 1, 2 -> change("transfer " + target, ClusterChange.lead(target), absent);
                case 3, 4 -> change("remove " + target, ClusterChange.remove(target), false);
                case 5, 6 -> change("demote " + target, ClusterChange.demote(target), target.equals(UNKNOWN));
                case 7 -> change("promote " + target, ClusterChange.promote(target), target.equals(UNKNOWN));
                case 8 ->
                    change(
                            "remove all",
                            cluster.members().stream()
                                    .map(ClusterChange::remove)
                                    .reduce(ClusterChange::and)
                                    .orElseThrow(),
                            true);
                default -> {
                    String member = anyMember();
                    actions.add("snapshot " + member + (cluster.snapshot(member) ? "" : " (not done)"));
                }
            }
        }
    }

    private void change(String description, ClusterChange change, boolean impossible) {
        List<String> running = running();
        String asked = running.get(random.nextInt(running.size()));
        boolean done = cluster.change(asked, change);
        actions.add(description + " via " + asked + (done ? "" : " (not done)"));
        if (done && impossible) {
            offences.add("reported as done: " + description);
        }
    }

    /** Makes every member a caught-up voter. Asks each of them, since all but one may have been removed. */
    private void restore() {
        ClusterChange all = cluster.members().stream()
                .map(ClusterChange::promote)
                .reduce(ClusterChange::and)
                .orElseThrow();
        Await.until("seed " + seed + ": all members vote after " + actions, PATIENCE, () -> {
            boolean voting = cluster.members().stream().anyMatch(asked -> cluster.change(asked, all));
            for (String member : cluster.members()) {
                Subject.Sight sight = cluster.look(member);
                if (sight == null || !sight.caughtUp()) {
                    return member + " is not caught up: " + sight;
                }
            }
            return voting ? null : "not all were promoted";
        });
    }

    private List<String> running() {
        return cluster.members().stream()
                .filter(member -> !member.equals(stopped))
                .toList();
    }

    private String anyMember() {
        return cluster.members().get(random.nextInt(cluster.members().size()));
    }
}
