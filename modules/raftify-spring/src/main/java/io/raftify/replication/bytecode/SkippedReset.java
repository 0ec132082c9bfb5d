package io.raftify.replication.bytecode;

import java.lang.reflect.Field;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.JumpInsnNode;
import org.objectweb.asm.tree.VarInsnNode;

/**
 * Finds a path through one method that changes an input of a derived field and skips the reset. Many conditions only ask whether
 * anything changed, so a path passes only those that test a parameter or an unrelated field, and are alone in testing it.
 *
 * @param resets the instructions of the method that reset the field
 * @param related the derived field and its inputs
 */
@NullMarked
record SkippedReset(Reach reach, Site change, Set<AbstractInsnNode> resets, List<Field> related) {

    boolean isPossible() {
        List<Site> sites = change.code().sites();
        boolean resetsEarlier =
                sites.subList(0, sites.indexOf(change)).stream().anyMatch(site -> resets.contains(site.instruction()));
        return (!resetsEarlier || reachedFrom(sites.get(0)).contains(change.instruction()))
                && reachedFrom(change).stream().anyMatch(each -> isReturn(each.getOpcode()));
    }

    private Set<AbstractInsnNode> reachedFrom(Site start) {
        Set<AbstractInsnNode> found = new HashSet<>();
        Deque<AbstractInsnNode> pending = new ArrayDeque<>(List.of(start.instruction()));
        for (AbstractInsnNode at = pending.poll(); at != null; at = pending.poll()) {
            if (resets.contains(at) || !found.add(at)) {
                continue;
            }
            int opcode = at.getOpcode();
            if (at instanceof JumpInsnNode jump) {
                if (opcode == Opcodes.GOTO) {
                    pending.add(jump.label);
                } else if (isUnrelated(jump)) {
                    pending.addAll(List.of(jump.label, jump.getNext()));
                }
            } else if (!isReturn(opcode)
                    && opcode != Opcodes.ATHROW
                    && opcode != Opcodes.TABLESWITCH
                    && opcode != Opcodes.LOOKUPSWITCH) {
                pending.add(at.getNext());
            }
        }
        return found;
    }

    private static boolean isReturn(int opcode) {
        return opcode >= Opcodes.IRETURN && opcode <= Opcodes.RETURN;
    }

    private boolean isUnrelated(JumpInsnNode jump) {
        List<Object> tested = testedBy(jump::equals);
        return !tested.isEmpty()
                && tested.stream()
                        .allMatch(each ->
                                each instanceof VarInsnNode || (each instanceof Field && !related.contains(each)))
                && Collections.disjoint(tested, testedBy(other -> !jump.equals(other)));
    }

    /** The fields, and the other instructions except literals, whose values the jumps compare. Checks for null are left out. */
    private List<Object> testedBy(Predicate<AbstractInsnNode> jumps) {
        return change.code().sites().stream()
                .filter(site -> site.opcode() >= Opcodes.IFEQ
                        && site.opcode() <= Opcodes.IF_ACMPNE
                        && jumps.test(site.instruction()))
                .flatMap(jump -> operands(jump, jump.opcode() >= Opcodes.IF_ICMPEQ ? 2 : 1))
                .flatMap(value -> value.opcode() >= Opcodes.LCMP && value.opcode() <= Opcodes.DCMPG
                        ? operands(value, 2)
                        : Stream.of(value))
                .filter(value -> value.opcode() > Opcodes.LDC)
                .map(value -> Objects.<Object>requireNonNullElse(reach.field(value), value.instruction()))
                .toList();
    }

    private Stream<Site> operands(Site site, int count) {
        return IntStream.range(0, count).mapToObj(site::operand).flatMap(reach::sources);
    }
}
