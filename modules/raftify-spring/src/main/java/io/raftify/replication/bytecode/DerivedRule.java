package io.raftify.replication.bytecode;

import io.raftify.annotation.Derived;
import io.raftify.annotation.Deterministic;
import io.raftify.asm.Opcodes;
import io.raftify.asm.tree.AbstractInsnNode;
import io.raftify.asm.tree.JumpInsnNode;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A {@link Derived} field is empty in a restored object, and members do not compare it, so nothing else would notice its misuse. */
@NullMarked
final class DerivedRule {

    private static final Set<Integer> EMPTY =
            Set.of(Opcodes.ACONST_NULL, Opcodes.ICONST_0, Opcodes.LCONST_0, Opcodes.FCONST_0, Opcodes.DCONST_0);
    private static final int MAX_METHODS = 200;

    private final Reach commands;
    private final StateFields state;
    private final Findings findings;

    /** What commands do to each field outside of constructors. */
    private final Map<Field, List<Site>> changes = new HashMap<>();

    DerivedRule(Reach commands, StateFields state, Findings findings) {
        this.state = state;
        this.commands = commands;
        this.findings = findings;
        commands.sites().filter(site -> !site.code().name().equals("<init>")).forEach(site -> {
            Stream<Site> changed = site instanceof Call call && call.is(LocalRule.CHANGE)
                    ? commands.sources(call.receiver()).flatMap(this::throughGetter)
                    : Stream.of(site).filter(DerivedRule::isAssignment);
            changed.flatMap(each -> Stream.ofNullable(commands.field(each)))
                    .forEach(field -> changes.computeIfAbsent(field, none -> new ArrayList<>())
                            .add(site));
        });
    }

    /** Why a field of a value cannot be derived; null if it can, or is not marked. */
    @Nullable String problemWith(Field field) {
        if (!field.isAnnotationPresent(Derived.class)) {
            return null;
        }
        if ((field.getModifiers() & (Modifier.FINAL | Modifier.STATIC)) != 0) {
            return "is final or static";
        }
        return commands.assignments(field).stream()
                        .filter(site -> site.code().name().equals("<init>"))
                        .flatMap(site -> commands.sources(site.operand(0)))
                        .allMatch(value -> EMPTY.contains(value.opcode()))
                ? null
                : "has an initial value, which a restored object would lack";
    }

    void check(Reach reach, Site read) {
        Field field = reach.field(read);
        if (field == null || read.opcode() != Opcodes.GETFIELD || !field.isAnnotationPresent(Derived.class)) {
            return;
        }
        CallGraph.Signature entry = reach.entryTo(read, Deterministic.Kind.DERIVED);
        if (entry != null && !entry.virtual() && entry.name().equals("toString")) {
            // A generated one prints every field, mostly for the log.
            return;
        }
        List<Site> computation = sitesRunBy(reach, read.code());
        if (computation.stream()
                .noneMatch(
                        site -> isAssignment(site) && field.equals(reach.field(site)) && !isIncrement(reach, site))) {
            findings.add(reach, Cause.DERIVED_EMPTY, read, WriteRule.nameOf(field));
            return;
        }
        if (computation.stream()
                        .filter(site -> isAssignment(site) && field.equals(reach.field(site)))
                        .flatMap(site -> reach.sources(site.operand(0)))
                        .allMatch(value -> value.opcode() == Opcodes.ACONST_NULL)
                && read.instruction().getNext() instanceof JumpInsnNode) {
            // It only asks whether there is something to reset.
            return;
        }
        Set<AbstractInsnNode> own = computation.stream().map(Site::instruction).collect(Collectors.toSet());
        List<Field> used = computation.stream()
                .flatMap(site -> Stream.ofNullable(reach.field(site)))
                .distinct()
                .toList();
        // A second derived field may be the flag that says whether the first is current.
        List<Site> resets = used.stream()
                .filter(each -> each.isAnnotationPresent(Derived.class))
                .flatMap(this::changesOf)
                .filter(site -> !own.contains(site.instruction()))
                .toList();
        Set<CallGraph.Node> resetting = commands.leadingTo(resets);
        used.stream()
                .filter(each -> !each.isAnnotationPresent(Derived.class))
                .flatMap(this::changesOf)
                .filter(change -> resetting.isEmpty() || (changesState(change) && isRunWithout(resetting, change)))
                .forEach(change -> findings.add(commands, Cause.DERIVED_STALE, change, WriteRule.nameOf(field)));
    }

    private Stream<Site> throughGetter(Site source) {
        return source instanceof Call call
                ? commands.targets(call).stream().flatMap(Code::results).flatMap(commands::sources)
                : Stream.of(source);
    }

    /** An object that the command has just created or received has no derived value yet. */
    private boolean changesState(Site change) {
        return !new Ownership(
                        commands, change instanceof Call call ? call.receiver() : change.operand(1), state::contains)
                .roots()
                .isEmpty();
    }

    private boolean isRunWithout(Set<CallGraph.Node> resetting, Site change) {
        Set<CallGraph.Node> changing = commands.leadingTo(List.of(change));
        return commands.entries().stream()
                .anyMatch(entry -> entry.virtual() && changing.contains(entry) && !resetting.contains(entry));
    }

    private static boolean isIncrement(Reach reach, Site assignment) {
        return reach.sources(assignment.operand(0))
                .filter(value -> value.opcode() >= Opcodes.IADD && value.opcode() <= Opcodes.DSUB)
                .flatMap(sum -> reach.sources(sum.operand(1)))
                .anyMatch(term -> Objects.equals(reach.field(term), reach.field(assignment)));
    }

    private Stream<Site> changesOf(Field field) {
        return changes.getOrDefault(field, List.of()).stream();
    }

    private static boolean isAssignment(Site site) {
        return site.opcode() == Opcodes.PUTFIELD;
    }

    private static List<Site> sitesRunBy(Reach reach, Code method) {
        return Walk.<Code>from(List.of(method), code -> code.calls().flatMap(call -> reach.targets(call).stream()))
                .stream()
                .limit(MAX_METHODS)
                .flatMap(code -> code.sites().stream())
                .toList();
    }
}
