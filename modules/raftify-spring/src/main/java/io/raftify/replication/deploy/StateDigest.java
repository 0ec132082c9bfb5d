package io.raftify.replication.deploy;

import io.raftify.replication.agreement.Digest;
import io.raftify.replication.wire.CommandPart;
import io.raftify.replication.wire.DigestParts;
import io.raftify.replication.wire.FieldPart;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The digest of a state, field by field. Within one build, a field without a digest is skipped. Between builds, whatever cannot be
 * compared is different, unless one of the two digests has a {@link Tolerance}.
 *
 * @param ofOtherCommands whether the state has unconfirmed commands of another build. The outcomes have to match too if it has, or
 *     if the builds differ. Otherwise a result can vary while the state does not
 * @param canCopy whether the member has peers. Only then do the {@linkplain RunningHash details} of the outcomes matter
 */
record StateDigest(DigestParts parts, boolean ofOtherCommands, Tolerance tolerance, boolean canCopy) implements Digest {

    /** Stands for both digests of a load that cannot have changed the state. */
    static final StateDigest UNCHANGED = of(DigestParts.getDefaultInstance());

    /** What a comparison between builds skips. Each value includes the ones before it. */
    enum Tolerance {
        NONE,
        /** The fields whose types differ. The member's replay record checks those with its copy of the state. */
        OTHER_TYPES,
        /** Everything. A member without peers has nobody to copy from, so its replay record alone judges another build. */
        ALL
    }

    StateDigest(DigestParts parts, boolean ofOtherCommands, Tolerance tolerance) {
        this(parts, ofOtherCommands, tolerance, false);
    }

    static StateDigest of(DigestParts parts) {
        return new StateDigest(parts, false, Tolerance.NONE);
    }

    /** Null for {@link Digest#NONE}. */
    static @Nullable DigestParts partsOf(@Nullable Digest digest) {
        return digest instanceof StateDigest known ? known.parts : null;
    }

    @Override
    public boolean matches(Digest digest) {
        if (!(digest instanceof StateDigest other)) {
            return false;
        }
        if (toleranceWith(other) == Tolerance.ALL || isUnconvertedStateOf(other)) {
            return true;
        }
        return differences(other).isEmpty()
                && (isOfOneBuildWith(other) || otherOutcomes(other).isEmpty());
    }

    /** The details can hold a clock reading, so a difference in them must never stop all members. */
    @Override
    public boolean prefersCopyOf(Digest digest) {
        return canCopy
                && digest instanceof StateDigest sealed
                && !isOfOneBuildWith(sealed)
                && !isUnconvertedStateOf(sealed)
                && !otherDetails(sealed).isEmpty();
    }

    private boolean isUnconvertedStateOf(StateDigest sealed) {
        return sealed.parts.getUnconvertedList().stream()
                .map(StateDigest::of)
                .anyMatch(original -> isOfOneBuildWith(original) && matches(original));
    }

    /** Whether one build has computed both states. */
    boolean isOfOneBuildWith(StateDigest other) {
        return parts.getBuild() == other.parts.getBuild() && !ofOtherCommands && !other.ofOtherCommands;
    }

    /** The fields that differ, under the names that they have in this digest. */
    Set<String> differences(StateDigest other) {
        Set<String> different = new TreeSet<>();
        Map<String, FieldPart> unpaired = new HashMap<>();
        other.parts.getFieldsList().forEach(field -> unpaired.put(field.getName(), field));
        for (FieldPart mine : parts.getFieldsList()) {
            FieldPart theirs = counterpart(mine, unpaired);
            if (theirs != null) {
                unpaired.remove(theirs.getName());
            }
            if (!isSame(mine, theirs, other) && !isSkipped(mine, theirs, other)) {
                different.add(mine.getName());
            }
        }
        for (FieldPart theirs : unpaired.values()) {
            if (!isSame(theirs, null, other) && !isSkipped(theirs, null, other)) {
                different.add(theirs.getName());
            }
        }
        return different;
    }

    private static @Nullable FieldPart counterpart(FieldPart field, Map<String, FieldPart> others) {
        FieldPart namesake = others.get(field.getName());
        return namesake != null
                ? namesake
                : others.values().stream()
                        .filter(other -> isRename(field, other))
                        .findFirst()
                        .orElse(null);
    }

    private static boolean isRename(FieldPart one, FieldPart other) {
        return one.getFormerlyList().contains(other.getName())
                || other.getFormerlyList().contains(one.getName())
                || !Collections.disjoint(one.getFormerlyList(), other.getFormerlyList());
    }

    /** A field that only one build has is the same while it holds its initial value, because a copy would give it that value. */
    private boolean isSame(FieldPart field, @Nullable FieldPart counterpart, StateDigest other) {
        if (counterpart == null) {
            return field.getInitial();
        }
        if (field.getDigest() == 0 || counterpart.getDigest() == 0) {
            return parts.getBuild() == other.parts.getBuild();
        }
        // The admission of commands reports new fields whose initial values differ.
        boolean unused = field.getUnused() && counterpart.getUnused() && parts.getBuild() == other.parts.getBuild();
        return unused || field.getDigest() == counterpart.getDigest();
    }

    private boolean isSkipped(FieldPart field, @Nullable FieldPart counterpart, StateDigest other) {
        boolean otherType = counterpart != null && field.getLayout() != counterpart.getLayout();
        return switch (toleranceWith(other)) {
            case NONE -> false;
            case ALL -> true;
            case OTHER_TYPES -> otherType;
        };
    }

    private Tolerance toleranceWith(StateDigest other) {
        return parts.getBuild() == other.parts.getBuild()
                ? Tolerance.NONE
                : Collections.max(List.of(tolerance, other.tolerance));
    }

    /** The commands for which both digests have details, and other ones. */
    Set<Integer> otherDetails(StateDigest other) {
        Map<Integer, Long> theirs = new HashMap<>();
        other.parts.getCommandsList().stream()
                .filter(CommandPart::hasDetails)
                .forEach(command -> theirs.put(command.getCommand(), command.getDetails()));
        return parts.getCommandsList().stream()
                .filter(CommandPart::hasDetails)
                .filter(mine -> theirs.getOrDefault(mine.getCommand(), mine.getDetails()) != mine.getDetails())
                .map(CommandPart::getCommand)
                .collect(Collectors.toSet());
    }

    /** The commands whose outcomes differ. */
    Set<Integer> otherOutcomes(StateDigest other) {
        Map<Integer, CommandPart> theirs = new HashMap<>();
        other.parts.getCommandsList().forEach(command -> theirs.put(command.getCommand(), command));
        Set<Integer> different = new TreeSet<>();
        for (CommandPart mine : parts.getCommandsList()) {
            CommandPart counterpart = theirs.remove(mine.getCommand());
            if (counterpart == null || counterpart.getSum() != mine.getSum()) {
                different.add(mine.getCommand());
            }
        }
        different.addAll(theirs.keySet());
        return different;
    }
}
