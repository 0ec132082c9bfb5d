package io.raftify.member.consensus;

import io.raftify.node.ClusterChange.Part;
import java.util.Collection;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Who belongs to a cluster, by node id. Immutable.
 *
 * @param voters of whom a majority decides
 * @param learners who get everything, and decide nothing
 */
public record Membership(Set<String> voters, Set<String> learners) {

    /** Of a log that says nothing about it yet. */
    public static final Membership NONE = new Membership(Set.of(), Set.of());

    public Membership {
        voters = sorted(voters);
        learners = sorted(learners);
    }

    private static Set<String> sorted(Collection<String> names) {
        return Collections.unmodifiableSet(new TreeSet<>(names));
    }

    @Override
    public String toString() {
        return learners.isEmpty() ? voters.toString() : voters + " and learners " + learners;
    }

    public Set<String> all() {
        Set<String> all = new TreeSet<>(voters);
        all.addAll(learners);
        return all;
    }

    public Part part(String nodeId) {
        return voters.contains(nodeId) ? Part.VOTER : learners.contains(nodeId) ? Part.LEARNER : Part.NONE;
    }

    /** The same, with one member as something else. */
    public Membership with(String nodeId, Part part) {
        Set<String> others = new TreeSet<>(voters);
        Set<String> learning = new TreeSet<>(learners);
        others.remove(nodeId);
        learning.remove(nodeId);
        switch (part) {
            case VOTER -> others.add(nodeId);
            case LEARNER -> learning.add(nodeId);
            case NONE -> {}
        }
        return new Membership(others, learning);
    }

    /** Whether more than half of the voters are such. */
    public boolean isMajority(Predicate<String> such) {
        return voters.stream().filter(such).count() > voters.size() / 2;
    }
}
