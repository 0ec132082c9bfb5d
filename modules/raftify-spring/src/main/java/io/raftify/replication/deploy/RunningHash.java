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
 *
 * <p>A second sum has the <em>details</em> that may differ within one build: the fields of exceptions, and the results that vary. It is
 * in no note, and only shows whether a member of another build has the outcomes that callers got.
 */
final class RunningHash {

    private static final class Sum {
        long value;
        long details;
        int form;
    }

    private final Map<Integer, Sum> sums = new TreeMap<>();
    private long total;
    private long totalDetails;

    /** The commands whose results the log has excluded, because they vary within one build. */
    private Set<Integer> varying = Set.of();

    /**
     * Adds an outcome. The text of an exception never counts.
     *
     * @param resultHash the outcome's {@link ResultHash}
     * @param withException whether the type of an exception counts
     * @param events the hash of the command's events; 0 if they do not count
     */
    synchronized void add(long index, CommandOutcome outcome, long resultHash, boolean withException, int events) {
        int command = outcome.getCommand().hashCode();
        Sum sum = sumOf(command);
        boolean varies = varying.contains(command);
        long hash;
        long details;
        if (outcome.hasException()) {
            hash = ResultHash.mix(
                    1, withException ? outcome.getException().getType().hashCode() : 0);
            details = ResultHash.ofFields(outcome.getException());
        } else {
            hash = varies ? 0 : resultHash;
            details = varies ? resultHash : 0;
            sum.form = Long.hashCode(outcome.getResultForm());
        }
        long added = ResultHash.mix(ResultHash.mix(index, hash), varies ? 0 : events);
        sum.value += added;
        if (details != 0) {
            addDetails(command, ResultHash.mix(index, details));
        }
        total += added;
    }

    /** The replay record has shown that a caller got another outcome. Members that lack the record learn that from the details. */
    synchronized void addLoss(CommandOutcome outcome) {
        addDetails(outcome.getCommand().hashCode(), ResultHash.mix(outcome.getIndex(), 1));
    }

    private void addDetails(int command, long amount) {
        sumOf(command).details += amount;
        totalDetails += amount;
    }

    synchronized long totalDetails() {
        return totalDetails;
    }

    synchronized long total() {
        return total;
    }

    synchronized List<CommandPart> parts() {
        return sums.entrySet().stream()
                .map(sum -> CommandPart.newBuilder()
                        .setCommand(sum.getKey())
                        .setSum(sum.getValue().value)
                        .setDetails(sum.getValue().details)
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

    /** The same for the details. Call this first. */
    synchronized void correctDetails(DigestParts own, DigestParts sealed) {
        own.getCommandsList().forEach(part -> addDetails(part.getCommand(), -part.getDetails()));
        sealed.getCommandsList().forEach(part -> addDetails(part.getCommand(), part.getDetails()));
    }

    private Sum sumOf(int command) {
        return sums.computeIfAbsent(command, first -> new Sum());
    }

    private void shift(int command, long amount) {
        sumOf(command).value += amount;
        total += amount;
    }

    synchronized void restore(List<CommandPart> parts, Collection<Integer> excluded) {
        sums.clear();
        total = 0;
        totalDetails = 0;
        for (CommandPart part : parts) {
            shift(part.getCommand(), part.getSum());
            sumOf(part.getCommand()).form = part.getForm();
            addDetails(part.getCommand(), part.getDetails());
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
