package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.asm.tree.AbstractInsnNode;
import io.raftify.asm.tree.analysis.SourceValue;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Finds a read of an entry that a loop has removed from a {@code TreeMap} of the state. The map copies the successor into a removed entry
 * that has two children, and a snapshot does not keep the shape of the tree.
 */
@NullMarked
record RemovedEntryRule(Reach reach, Findings findings) {

    private static final Pattern NEXT = Pattern.compile("java/util/Iterator next\\(");
    private static final Pattern ITERATOR = Pattern.compile("java/\\S+ iterator\\(");
    private static final Pattern ENTRIES = Pattern.compile("java/util/\\w*Map entrySet\\(");
    private static final Pattern READS = Pattern.compile("java/util/Map\\$Entry get(Key|Value)\\(");
    private static final Pattern READS_KEY = Pattern.compile("java/util/Map\\$Entry getKey\\(");
    private static final Pattern REMOVES_CURRENT = Pattern.compile("java/util/Iterator remove\\(");
    private static final Pattern REMOVES_KEY = Pattern.compile("java/util/\\w*Map remove\\(");

    void check(Call next) {
        if (next.isLater() || !next.is(NEXT)) {
            return;
        }
        sourceOf(next.receiver(), ITERATOR)
                .flatMap(iterator -> sourceOf(iterator.receiver(), ENTRIES))
                .filter(entries -> isTreeMapOfState(entries) && canSkipAnEntry(next))
                .ifPresent(entries -> check(next, entries.receiver()));
    }

    private void check(Call next, SourceValue map) {
        List<Call> removals =
                next.code().calls().filter(call -> removes(call, next, map)).toList();
        next.callsOnResult()
                .filter(read -> read.is(READS) && isOnEntryOf(next, read))
                .filter(read -> removals.stream().anyMatch(removal -> follows(read, removal, next)))
                .filter(read -> !LoggedValues.isOnlyLogged(reach, read))
                .forEach(read -> findings.add(Cause.REMOVED_ENTRY, read, read.describe()));
    }

    private boolean isTreeMapOfState(Call entries) {
        CollectionValue map = new CollectionValue(reach, entries.receiver());
        return map.hasClass(TreeMap.class, entries) && map.isUnreviewedState(Cause.REMOVED_ENTRY.kind());
    }

    /** A loop that keeps no entry always removes the first one, which never has two children. */
    private static boolean canSkipAnEntry(Call next) {
        Set<AbstractInsnNode> iterator = next.receiver().insns;
        Set<AbstractInsnNode> possibleRemovals = next.code()
                .calls()
                .filter(call -> !call.equals(next) && !call.name().equals("hasNext"))
                .filter(call -> call.arguments().stream().anyMatch(value -> value.insns.equals(iterator)))
                .map(Call::instruction)
                .collect(Collectors.toSet());
        return Catches.after(next, each -> possibleRemovals.contains(each) || iterator.contains(each))
                .contains(next.instruction().getPrevious());
    }

    private boolean removes(Call call, Call next, SourceValue map) {
        if (call.is(REMOVES_CURRENT)) {
            return !call.isLater() && call.receiver().insns.equals(next.receiver().insns);
        }
        return call.is(REMOVES_KEY)
                && sourceOf(call.passed().getFirst(), READS_KEY)
                        .filter(key -> isOnEntryOf(next, key))
                        .isPresent()
                && AccessPath.isSame(reach, call.receiver(), map);
    }

    /** If the removal and the read each have a condition of their own, the two may exclude each other. */
    private static boolean follows(Call read, Call removal, Call next) {
        AbstractInsnNode nextRound = next.instruction();
        Set<AbstractInsnNode> untilRead =
                Catches.after(removal, each -> each.equals(read.instruction()) || each.equals(nextRound));
        boolean alwaysReads = !untilRead.contains(nextRound)
                && untilRead.stream().noneMatch(each -> Catches.isReturn(each) || each.getOpcode() == Opcodes.ATHROW);
        boolean needsRemoval =
                !Catches.after(next, removal.instruction()::equals).contains(read.instruction());
        return untilRead.contains(read.instruction()) && (alwaysReads || needsRemoval);
    }

    private static boolean isOnEntryOf(Call next, Call call) {
        return call.receiver().insns.equals(Set.of(next.instruction()));
    }

    /** Empty unless the value can only be the result of one such call. */
    private Optional<Call> sourceOf(SourceValue value, Pattern method) {
        return reach.sources(value)
                .filter(source -> value.insns.size() == 1 && source instanceof Call call && call.is(method))
                .map(Call.class::cast)
                .findAny();
    }
}
