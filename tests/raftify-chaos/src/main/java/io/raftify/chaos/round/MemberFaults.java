package io.raftify.chaos.round;

import io.raftify.node.ClusterChange;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Who belongs to the cluster is changed, as an operator would; once the fault ends, everybody is to belong again. */
public final class MemberFaults {

    /** What a rig does for them. */
    public interface Cluster {

        List<String> members();

        /** Whether the member that is asked says, within {@link #CHANGE}, that all is so; false if it cannot be asked. */
        boolean change(String asked, ClusterChange change);

        /** Ends the member. When it is started again, it has an empty disk and asks to join. */
        void replace(String member);

        /** Starts a member that does not run. */
        void start(String member);
    }

    /** For one change. */
    public static final Duration CHANGE = Duration.ofSeconds(2);

    private final Cluster cluster;

    public MemberFaults(Cluster cluster) {
        this.cluster = cluster;
    }

    public List<Fault> all() {
        return List.of(
                Fault.of("member removed", this::removed),
                Fault.of("member replaced", this::replaced),
                Fault.of("member demoted", this::demoted));
    }

    /**
     * Starts who does not run, and adds who does not belong. To be called until all is well, and not once: a removal that nobody saw the end
     * of may be done after the member was found to belong.
     *
     * @return who is still missing; null if nobody is
     */
    public @Nullable String restore() {
        cluster.members().forEach(cluster::start);
        List<String> missing =
                cluster.members().stream().filter(name -> !add(name)).toList();
        return missing.isEmpty() ? null : "not added: " + missing;
    }

    /** It goes on running, and is added again as it is. */
    private Fault.Ongoing removed(RandomGenerator random) {
        String name = any(random);
        boolean gone = changed(name, ClusterChange.remove(name));
        return Fault.ongoing(name + (gone ? " removed" : " perhaps removed"), () -> add(name));
    }

    /** By one of its name with an empty disk. */
    private Fault.Ongoing replaced(RandomGenerator random) {
        String name = any(random);
        if (!changed(name, ClusterChange.remove(name))) {
            return Fault.ongoing(name + " perhaps removed", () -> add(name));
        }
        cluster.replace(name);
        return Fault.ongoing(name + " replaced", () -> cluster.start(name));
    }

    private Fault.Ongoing demoted(RandomGenerator random) {
        String name = any(random);
        boolean done = changed(name, ClusterChange.demote(name));
        return Fault.ongoing(name + (done ? " demoted" : " perhaps demoted"), () -> add(name));
    }

    private String any(RandomGenerator random) {
        return cluster.members().get(random.nextInt(cluster.members().size()));
    }

    /** Every member lists all others, so that nobody has to be told where this one is. */
    private boolean add(String name) {
        return changed(name, ClusterChange.promote(name));
    }

    /** By the word of another member: it may be one that was removed itself, or is cut off. */
    private boolean changed(String name, ClusterChange change) {
        return cluster.members().stream()
                .filter(other -> !other.equals(name) || cluster.members().size() == 1)
                .anyMatch(other -> cluster.change(other, change));
    }
}
