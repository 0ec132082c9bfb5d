package io.raftify.replication.bytecode;

import io.raftify.asm.Opcodes;
import io.raftify.asm.tree.AbstractInsnNode;
import io.raftify.asm.tree.FieldNode;
import io.raftify.asm.tree.analysis.SourceValue;
import io.raftify.replication.bytecode.Entry.Kind;
import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the methods that read a bean's replicated state although they are neither commands nor queries, such as getters. */
public final class StateAccessors {

    private static final Pattern ADD = Pattern.compile("java/util/\\S+ (add|put|offer|push)");

    private StateAccessors() {}

    /**
     * Returns none if the class files cannot be read, which {@link Inspection} reports.
     *
     * @param ownForm the interface of beans that write their state themselves. The fields that its methods use are state
     */
    public static Set<Method> find(ClassFiles files, Class<?> beanClass, Class<?> ownForm) {
        try {
            return find(new Program(new BeanClasses(files, beanClass, ownForm)));
        } catch (RuntimeException | LinkageError unreadable) {
            return Set.of();
        }
    }

    /** The names of the fields that can hold mutable state or a view of it; none if the class files cannot be read. */
    public static Set<String> stateFields(ClassFiles files, Class<?> beanClass, Class<?> ownForm) {
        try {
            Program program = new Program(new BeanClasses(files, beanClass, ownForm));
            return stateFields(Entry.of(program), program).stream()
                    .map(field -> field.name)
                    .collect(Collectors.toSet());
        } catch (RuntimeException | LinkageError unreadable) {
            return Set.of();
        }
    }

    private static Set<Method> find(Program program) {
        List<Entry> entries = Entry.of(program);
        Set<FieldNode> state = stateFields(entries, program);
        return entries.stream()
                .filter(entry -> entry.kind() == Kind.PLAIN)
                .filter(entry -> fieldsUsedBy(entry, program).anyMatch(state::contains))
                .filter(entry -> !keepsItsResult(entry.code(), program, state))
                .map(entry -> program.classes().method(entry.code()))
                .filter(Objects::nonNull)
                .collect(Collectors.toSet());
    }

    /** The fields that can hold mutable state, including those that hold a view of it. */
    private static Set<FieldNode> stateFields(List<Entry> entries, Program program) {
        Set<FieldNode> state = new HashSet<>();
        for (Entry entry : entries) {
            boolean streamed = program.classes().isOfOwnForm(entry.code());
            fieldsUsedBy(entry, program)
                    .filter(field -> (streamed || BeanClasses.isState(field)) && !isScalar(field))
                    .forEach(state::add);
        }
        List<FieldNode> views = program.codes().stream()
                .flatMap(code -> code.sites().stream())
                .filter(site -> site.opcode() == Opcodes.PUTFIELD && program.ownField(site) != null)
                .filter(site -> fieldsBehind(site.operand(0), program).anyMatch(state::contains))
                .map(program::ownField)
                .toList();
        state.addAll(views);
        return state;
    }

    private static boolean isScalar(FieldNode field) {
        return field.desc.length() == 1 || field.desc.equals("Ljava/lang/String;");
    }

    /** Whether it returns a new object that it also puts into an unreplicated collection, as a method that registers a subscriber does. */
    private static boolean keepsItsResult(Code code, Program program, Set<FieldNode> state) {
        List<AbstractInsnNode> results = code.sites().stream()
                .filter(site -> site.opcode() == Opcodes.ARETURN)
                .flatMap(site -> site.operand(0).insns.stream())
                .toList();
        return results.stream()
                .allMatch(result -> result.getOpcode() == Opcodes.NEW
                        && code.calls()
                                .filter(call -> call.is(ADD)
                                        && call.passed().stream().anyMatch(passed -> passed.insns.contains(result)))
                                .anyMatch(call -> fieldsBehind(call.receiver(), program)
                                        .anyMatch(field -> !state.contains(field))));
    }

    private static Stream<FieldNode> fieldsBehind(SourceValue value, Program program) {
        return program.ownFields(program.origins(value, site -> site instanceof Call call ? call.arguments() : null));
    }

    private static Stream<FieldNode> fieldsUsedBy(Entry entry, Program program) {
        return entry.reached().stream().flatMap(code -> program.ownFields(code.sites()));
    }
}
