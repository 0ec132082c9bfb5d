package io.raftify.replication.deploy;

import io.raftify.replication.wire.CommandOutcome;
import io.raftify.replication.wire.CommandPart;
import io.raftify.replication.wire.DigestParts;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The running hash of all outcomes, as one sum for each command. A note has the total, and a digest has the sums, so a seal shows which
 * commands differ. Thread-safe.
 */
final class RunningHash {

    private static final class Sum {
        long value;
        int form;
    }

    private final Map<Integer, Sum> sums = new TreeMap<>();
    private long total;

    /** The commands whose results the log has excluded, because they vary within one build. */
    private Set<Integer> varying = Set.of();

    /**
     * Adds an outcome. The text of an exception never counts.
     *
     * @param withException whether the type of an exception counts
     * @param events the hash of the command's events; 0 if they do not count
     */
    synchronized void add(long index, CommandOutcome outcome, boolean withException, int events) {
        int command = outcome.getCommand().hashCode();
        Sum sum = sums.computeIfAbsent(command, first -> new Sum());
        boolean varies = varying.contains(command);
        long hash;
        if (outcome.hasException()) {
            hash = ResultHash.mix(
                    1, withException ? outcome.getException().getType().hashCode() : 0);
        } else {
            hash = varies ? 0 : ResultHash.of(outcome);
            sum.form = Long.hashCode(outcome.getResultForm());
        }
        long added = ResultHash.mix(ResultHash.mix(index, hash), varies ? 0 : events);
        sum.value += added;
        total += added;
    }

    synchronized long total() {
        return total;
    }

    synchronized List<CommandPart> parts() {
        return sums.entrySet().stream()
                .map(sum -> CommandPart.newBuilder()
                        .setCommand(sum.getKey())
                        .setSum(sum.getValue().value)
                        .setForm(sum.getValue().form)
                        .build())
                .toList();
    }

    /** Continues from the sums of a seal that this member has matched with other sums of its own. */
    synchronized void correct(DigestParts own, DigestParts sealed) {
        own.getCommandsList().forEach(part -> shift(part.getCommand(), -part.getSum()));
        sealed.getCommandsList().forEach(part -> shift(part.getCommand(), part.getSum()));
        sums.values().removeIf(sum -> sum.value == 0);
    }

    private void shift(int command, long amount) {
        sums.computeIfAbsent(command, first -> new Sum()).value += amount;
        total += amount;
    }

    synchronized void restore(List<CommandPart> parts, Collection<Integer> excluded) {
        sums.clear();
        total = 0;
        for (CommandPart part : parts) {
            shift(part.getCommand(), part.getSum());
            sums.computeIfAbsent(part.getCommand(), first -> new Sum()).form = part.getForm();
        }
        exclude(excluded);
    }

    synchronized void exclude(Collection<Integer> commands) {
        varying = Set.copyOf(commands);
    }

    synchronized boolean varies(String command) {
        return varying.contains(command.hashCode());
    }

    synchronized Set<Integer> varying() {
        return new TreeSet<>(varying);
    }
}
