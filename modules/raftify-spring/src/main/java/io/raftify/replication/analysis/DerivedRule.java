package io.raftify.replication.analysis;

import io.raftify.annotation.Derived;
import io.raftify.annotation.Deterministic;
import io.raftify.asm.Opcodes;
import io.raftify.asm.tree.AbstractInsnNode;
import io.raftify.asm.tree.JumpInsnNode;
import io.raftify.replication.bytecode.Walk;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.springframework.util.LinkedMultiValueMap;
import org.springframework.util.MultiValueMap;

/** A {@link Derived} field is empty in a restored object, and members do not compare it, so nothing else would notice its misuse. */
@NullMarked
final class DerivedRule {

    static final Set<Integer> EMPTY =
            Set.of(Opcodes.ACONST_NULL, Opcodes.ICONST_0, Opcodes.LCONST_0, Opcodes.FCONST_0, Opcodes.DCONST_0);
    private static final int MAX_METHODS = 200;

    private final Reach commands;

    private final Findings findings;

    /** What commands do to each field outside of constructors. */
    private final MultiValueMap<Field, Site> changes = new LinkedMultiValueMap<>();

    DerivedRule(Reach commands, Findings findings) {

        this.commands = commands;
        this.findings = findings;
        commands.sites().filter(site -> !site.code().name().equals("<init>")).forEach(site -> {
            Stream<Site> changed = site instanceof Call call && call.is(LocalRule.CHANGE)
                    ? commands.sources(call.receiver()).flatMap(this::throughGetter)
                    : Stream.of(site).filter(DerivedRule::isAssignment);
            commands.fields(changed).forEach(field -> changes.add(field, site));
        });
    }

    /** Describes the fields of a value that are marked as derived, but cannot be. */
    List<String> unfitFieldsOf(Class<?> value) {
        List<String> unfit = new ArrayList<>();
        for (Field field : value.getDeclaredFields()) {
            if (!field.isAnnotationPresent(Derived.class)) {
                continue;
            }
            if ((field.getModifiers() & (Modifier.FINAL | Modifier.STATIC)) != 0) {
                unfit.add(WriteRule.nameOf(field) + " is final or static");
            } else if (commands.assignments(field).stream()
                    .filter(site -> site.code().name().equals("<init>"))
                    .flatMap(site -> commands.sources(site.operand(0)))
                    .anyMatch(initial -> !EMPTY.contains(initial.opcode()))) {
                unfit.add(WriteRule.nameOf(field) + " has an initial value, which a restored object would lack");
            }
        }
        return unfit;
    }

    /** @param inReach the findings of the commands or queries that run the instruction */
    void check(Reach reach, Site read, Findings inReach) {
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
        List<Site> fills = computation.stream()
                .filter(site -> isAssignment(site) && field.equals(reach.field(site)))
                .toList();
        if (fills.stream().allMatch(site -> isIncrement(reach, site))) {
            inReach.add(Cause.DERIVED_EMPTY, read, WriteRule.nameOf(field));
            return;
        }
        if (fills.stream()
                        .flatMap(site -> reach.sources(site.operand(0)))
                        .allMatch(value -> value.opcode() == Opcodes.ACONST_NULL)
                && read.instruction().getNext() instanceof JumpInsnNode) {
            // It only asks whether there is something to reset.
            return;
        }
        Set<AbstractInsnNode> own = computation.stream().map(Site::instruction).collect(Collectors.toSet());
        List<Field> used = reach.fields(computation.stream()).distinct().toList();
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
                .forEach(change -> findings.add(Cause.DERIVED_STALE, change, WriteRule.nameOf(field)));
    }

    private Stream<Site> throughGetter(Site source) {
        return source instanceof Call call
                ? commands.targets(call).stream().flatMap(Code::results).flatMap(commands::sources)
                : Stream.of(source);
    }

    /** An object that the command has just created or received has no derived value yet. */
    private boolean changesState(Site change) {

        return !new Ownership(commands, change.receiver(), commands.state()::contains)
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
        return Walk.stream(Stream.of(method), code -> code.calls().flatMap(call -> reach.targets(call).stream()))
                .limit(MAX_METHODS)
                .flatMap(code -> code.sites().stream())
                .toList();
    }
}
