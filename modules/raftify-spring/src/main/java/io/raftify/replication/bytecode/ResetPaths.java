package io.raftify.replication.bytecode;

import io.raftify.asm.Opcodes;
import io.raftify.asm.tree.AbstractInsnNode;
import io.raftify.asm.tree.JumpInsnNode;
import io.raftify.asm.tree.LookupSwitchInsnNode;
import io.raftify.asm.tree.TableSwitchInsnNode;
import io.raftify.asm.tree.VarInsnNode;
import io.raftify.asm.tree.analysis.SourceValue;
import java.lang.reflect.Field;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The paths through one method that avoid the resets of a derived field. A path ends at a condition that may only ask whether anything
 * changed, or whether there is anything to reset.
 *
 * @param change null if a caller made it
 * @param related the derived field and its inputs
 */
@NullMarked
record ResetPaths(Reach reach, Code method, @Nullable Site change, List<Site> resets, List<Field> related) {

    boolean canSkip() {
        Site first = method.sites().get(0);
        if (change == null) {
            return returns(withoutReset(first));
        }
        return (resets.stream().allMatch(this::isAfterChange)
                        || withoutReset(first).contains(change.instruction()))
                && returns(withoutReset(change));
    }

    private boolean isAfterChange(Site site) {
        return method.sites().indexOf(site) > method.sites().indexOf(change);
    }

    private Set<AbstractInsnNode> withoutReset(Site start) {
        List<Site> conditions = method.sites().stream().filter(this::decides).toList();
        return reached(
                start.instruction(),
                Stream.concat(resets.stream(), conditions.stream().filter(each -> isJustified(each, conditions)))
                        .map(Site::instruction)
                        .collect(Collectors.toSet()));
    }

    /** A check that only throws does not, nor does a branch after the change and all resets. */
    private boolean decides(Site site) {
        List<AbstractInsnNode> branches = successors(site.instruction());
        if (branches.size() < 2
                || branches.stream()
                                .filter(each -> returns(reached(each, Set.of())))
                                .count()
                        < 2) {
            return false;
        }
        Set<AbstractInsnNode> later = reached(site.instruction(), Set.of());
        return Stream.concat(resets.stream(), Stream.ofNullable(change))
                .map(Site::instruction)
                .anyMatch(later::contains);
    }

    private boolean isJustified(Site condition, List<Site> conditions) {
        Set<Site> inputs = inputsOf(operands(condition));
        Set<Object> tested = variables(inputs);
        Set<Object> changed = change == null ? Set.of() : targetOf(change);
        boolean localFlag = tested.isEmpty();
        boolean toldByCaller = change == null && tested.stream().anyMatch(VarInsnNode.class::isInstance);
        boolean nothingAdded = change instanceof Call call
                && call.name().endsWith("All")
                && !Collections.disjoint(tested, variables(inputsOf(call.passed().stream())));
        return localFlag
                || toldByCaller
                || nothingAdded
                || inputs.contains(change)
                || inputs.stream().anyMatch(input -> readsRelated(input, changed))
                // The object to reset may be absent.
                || resets.stream()
                        .flatMap(reset -> targetOf(reset).stream())
                        .anyMatch(owner -> tested.contains(owner) && !changed.contains(owner))
                // The same test may guard the change, or another reset.
                || conditions.stream()
                        .anyMatch(other -> !other.equals(condition)
                                && !Collections.disjoint(tested, variables(inputsOf(operands(other)))));
    }

    /** The new value of the changed field does not tell whether it has changed. */
    private boolean readsRelated(Site input, Set<Object> changed) {
        Stream<Site> reads = input instanceof Call call
                ? reach.targets(call).stream().flatMap(target -> DerivedRule.sitesRunBy(reach, target).stream())
                : Stream.of(input);
        return reads.flatMap(read -> Stream.ofNullable(reach.field(read)))
                .anyMatch(field -> related.contains(field) && !(changed.contains(field) && isAfterChange(input)));
    }

    /** The variables that lead to what a call or an assignment changes. */
    private Set<Object> targetOf(Site write) {
        Set<Site> inputs =
                inputsOf(write instanceof Call call ? call.arguments().stream().limit(1) : Stream.of(write.operand(1)));
        inputs.add(write);
        return variables(inputs);
    }

    /** The fields, the parameters and the methods of this object among the inputs. */
    private Set<Object> variables(Set<Site> inputs) {
        Set<Object> found = new HashSet<>();
        for (Site input : inputs) {
            Field field = reach.field(input);
            if (field != null && input.opcode() != Opcodes.GETSTATIC) {
                found.add(field);
            } else if (input.instruction() instanceof VarInsnNode parameter
                    && (method.isStatic() || parameter.var > 0)) {
                found.add(parameter);
            } else if (input instanceof Call call && method.isThis(call.receiver())) {
                found.add(call.key());
            }
        }
        return found;
    }

    private Set<Site> inputsOf(Stream<SourceValue> values) {
        Set<Site> found = new HashSet<>();
        Deque<Site> pending = new ArrayDeque<>(values.flatMap(reach::sources).toList());
        for (Site site = pending.poll(); site != null; site = pending.poll()) {
            if (found.add(site)) {
                operands(site).flatMap(reach::sources).forEach(pending::add);
            }
        }
        return found;
    }

    private static Stream<SourceValue> operands(Site site) {
        int opcode = site.opcode();
        if (site instanceof Call call) {
            return call.arguments().stream();
        }
        if ((opcode >= Opcodes.IALOAD && opcode <= Opcodes.SALOAD)
                || (opcode >= Opcodes.IADD && opcode <= Opcodes.DREM)
                || (opcode >= Opcodes.LCMP && opcode <= Opcodes.DCMPG)
                || (opcode >= Opcodes.IF_ICMPEQ && opcode <= Opcodes.IF_ACMPNE)) {
            return Stream.of(site.operand(0), site.operand(1));
        }
        return (opcode >= Opcodes.I2L && opcode <= Opcodes.I2S)
                        || opcode == Opcodes.INSTANCEOF
                        || opcode == Opcodes.ARRAYLENGTH
                        || successors(site.instruction()).size() > 1
                ? Stream.of(site.operand(0))
                : Stream.empty();
    }

    private static Set<AbstractInsnNode> reached(AbstractInsnNode start, Set<AbstractInsnNode> ends) {
        Set<AbstractInsnNode> found = new HashSet<>();
        Deque<AbstractInsnNode> pending = new ArrayDeque<>(List.of(start));
        for (AbstractInsnNode at = pending.poll(); at != null; at = pending.poll()) {
            if (!ends.contains(at) && found.add(at)) {
                pending.addAll(successors(at));
            }
        }
        return found;
    }

    private static List<AbstractInsnNode> successors(AbstractInsnNode at) {
        if (at instanceof JumpInsnNode jump) {
            return at.getOpcode() == Opcodes.GOTO ? List.of(jump.label) : List.of(jump.label, jump.getNext());
        } else if (at instanceof TableSwitchInsnNode table) {
            return List.copyOf(Trace.prepend(table.dflt, table.labels));
        } else if (at instanceof LookupSwitchInsnNode lookup) {
            return List.copyOf(Trace.prepend(lookup.dflt, lookup.labels));
        }
        return isReturn(at) || at.getOpcode() == Opcodes.ATHROW || at.getNext() == null
                ? List.of()
                : List.of(at.getNext());
    }

    private static boolean returns(Set<AbstractInsnNode> path) {
        return path.stream().anyMatch(ResetPaths::isReturn);
    }

    private static boolean isReturn(AbstractInsnNode at) {
        return at.getOpcode() >= Opcodes.IRETURN && at.getOpcode() <= Opcodes.RETURN;
    }
}
