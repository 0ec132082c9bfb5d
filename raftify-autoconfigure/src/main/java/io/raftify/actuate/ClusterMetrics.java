package io.raftify.actuate;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.raftify.node.DeploymentStatus;
import io.raftify.node.NodeStatus;
import io.raftify.node.RaftNodeListener;
import io.raftify.seam.InternalNode;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/** Meters for the availability of the cluster, as this member sees it. Internal to raftify. */
public final class ClusterMetrics implements MeterBinder {

    private final InternalNode node;
    private final Supplier<@Nullable String> refusal;
    private final ElectionGrace grace = new ElectionGrace(System::nanoTime);
    private final AtomicLong leaderChanges = new AtomicLong();

    /** Creates the meters. {@code refusal} returns why the state must not be served, or null. */
    public ClusterMetrics(InternalNode node, Supplier<@Nullable String> refusal) {
        this.node = node;
        this.refusal = refusal;
        NodeStatus status = node.status();
        node.addListener(grace);
        node.addListener(new RaftNodeListener() {
            private long leaderTerm = status.leaderId() == null ? 0 : status.term();

            @Override
            public void leaderChanged(long term, @Nullable String leaderId) {
                if (leaderId != null && term > leaderTerm) {
                    if (leaderTerm > 0) {
                        leaderChanges.incrementAndGet();
                    }
                    leaderTerm = term;
                }
            }
        });
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        gauge("raftify.has.leader", status -> status.leaderId() != null && Quorum.takesPart(status) ? 1 : 0)
                .description("1 while this member knows a leader")
                .register(registry);
        gauge(
                        "raftify.ready",
                        status ->
                                refusal.get() == null && grace.readiness(status).ready() && !node.isPaused() ? 1 : 0)
                .description("1 while this member can serve")
                .register(registry);
        gauge("raftify.voters", status -> ofQuorum(status, Quorum::voters))
                .description("Voters in the cluster")
                .register(registry);
        gauge("raftify.failures.tolerated", status -> ofQuorum(status, Quorum::failuresTolerated))
                .description("How many more voters may fail; negative without a quorum")
                .register(registry);
        gauge("raftify.log.size", status -> (double) status.storage().sizeBytes())
                .description("The size of the local log")
                .baseUnit("bytes")
                .register(registry);
        Gauge.builder("raftify.tables.size", node, each ->
                        (double) each.tableSpace().fileBytes())
                .description("The size of the table file")
                .baseUnit("bytes")
                .register(registry);
        Gauge.builder("raftify.tables.free", node, each ->
                        (double) each.tableSpace().freeBytes())
                .description("The part of the table file in free pages")
                .baseUnit("bytes")
                .register(registry);
        Gauge.builder("raftify.apply.utilization", node, InternalNode::applyUtilization)
                .description("The share of the last ten seconds in which this member has applied entries")
                .register(registry);
        Gauge.builder("raftify.apply.blocked", node, InternalNode::applyBlocked)
                .description("The share of the last ten seconds in which entries have waited for queries and captures")
                .register(registry);
        Gauge.builder("raftify.commands.pending", node, InternalNode::pendingProposals)
                .description("Commands in flight on this member, including forwarded ones")
                .register(registry);
        Gauge.builder("raftify.warnings", node, each -> (double) each.operatorWarnings().keySet().stream()
                        .filter(name -> !name.equals(DeploymentStatus.WARNING))
                        .count())
                .description("Conditions that need an operator, which the health details name")
                .register(registry);
        Gauge.builder(
                        "raftify.deployment.unfinished",
                        node,
                        each -> each.deployment().waitingFor() == null ? 0 : 1)
                .description("1 while the members run different builds of the application")
                .register(registry);
        FunctionCounter.builder("raftify.leader.changes", leaderChanges, AtomicLong::doubleValue)
                .description("Leaders that this member has seen elected after its first")
                .register(registry);
    }

    private Gauge.Builder<InternalNode> gauge(String name, ToDoubleFunction<NodeStatus> value) {
        return Gauge.builder(name, node, each -> value.applyAsDouble(each.status()));
    }

    private double ofQuorum(NodeStatus status, ToDoubleFunction<Quorum> value) {
        Quorum quorum = Quorum.of(status, node.impairedMembers());
        return quorum == null || node.warnings().containsKey(Quorum.NOT_A_MEMBER)
                ? Double.NaN
                : value.applyAsDouble(quorum);
    }
}
