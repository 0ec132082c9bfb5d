package io.raftify.replication.deploy;

import io.raftify.node.DeploymentStatus;
import io.raftify.node.Standby;
import io.raftify.replication.wire.BuildReport;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.util.function.SingletonSupplier;

/** Tells operators and orchestrators how far a deployment has come. Thread-safe. */
final class Progress {

    /** How long a member that has just started waits to hear whether it completes a majority. */
    private static final long UNHEARD_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final Supplier<Standby.Host> host;
    private final Builds builds;
    private final Supplier<Long> caughtUpAt = SingletonSupplier.of(System::nanoTime);
    private volatile boolean wasReady;

    Progress(Supplier<Standby.Host> host, Builds builds) {
        this.host = host;
        this.builds = builds;
    }

    /** An orchestrator must not stop the last member of the previous build before the switch. A member that was ready stays so. */
    boolean holdsReadiness() {
        if (!wasReady && !awaitsSwitch()) {
            wasReady = true;
        }
        return !wasReady;
    }

    private boolean awaitsSwitch() {
        boolean early = System.nanoTime() - caughtUpAt.get() < UNHEARD_NANOS;
        if (!builds.allCanStandBy() || !builds.isMixed()) {
            return false;
        }
        BuildReport own = builds.of(host.get().self());
        if (!own.getPrepared()) {
            return true;
        }
        if (builds.ofMajority() != builds.own()) {
            return early && !builds.votersOf(0).isEmpty();
        }
        return !builds.leaderRunsOwn()
                || !own.getSettled()
                || builds.votersOf(builds.own()).stream()
                                .filter(id -> builds.of(id).getSettled())
                                .count()
                        < builds.quorum();
    }

    DeploymentStatus status() {
        Map<String, BuildReport> reports = builds.all();
        BuildReport leader = builds.of(host.get().leader());
        Map<String, String> names = new TreeMap<>();
        reports.forEach((id, report) -> names.put(id, Builds.name(report.getBuild())));
        Set<String> standbys = matching(
                reports,
                report -> report.getStandby() && !(report.getSettled() && report.getBuild() == leader.getBuild()));
        return new DeploymentStatus(
                names,
                leader.getSettled() ? Builds.name(leader.getBuild()) : null,
                standbys,
                waitingFor(reports, leader));
    }

    /** What keeps a member from following the deployment; null if nothing does. */
    @Nullable String obstacle() {
        for (Map.Entry<String, BuildReport> report : builds.all().entrySet()) {
            if (!report.getValue().getObstacle().isEmpty()) {
                return "The deployment waits for " + report.getKey() + ": "
                        + report.getValue().getObstacle();
            }
        }
        return null;
    }

    private @Nullable String waitingFor(Map<String, BuildReport> reports, BuildReport leader) {
        String obstacle = obstacle();
        if (obstacle != null || !builds.isMixed()) {
            return obstacle;
        }
        if (!leader.getSettled()) {
            return "The deployment waits for a leader that has the state of the previous one.";
        }
        String deciding = Builds.name(leader.getBuild());
        long majority = builds.ofMajority();
        if (majority != 0 && majority != leader.getBuild()) {
            return "The switch from build " + deciding + " to " + Builds.name(majority) + " waits until "
                    + builds.quorum() + " of " + builds.votersOf(majority)
                    + " are running and have the leader's state.";
        }
        return "Build " + deciding + " decides until " + builds.quorum() + " voters run another. Deploy " + deciding
                + " on "
                + matching(reports, report -> report.getBuild() != leader.getBuild())
                + ", or deploy the other build on "
                + matching(reports, report -> report.getBuild() == leader.getBuild())
                + ". Until then, fewer members can continue its state.";
    }

    private static Set<String> matching(Map<String, BuildReport> reports, Predicate<BuildReport> test) {
        return reports.entrySet().stream()
                .filter(entry -> test.test(entry.getValue()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
