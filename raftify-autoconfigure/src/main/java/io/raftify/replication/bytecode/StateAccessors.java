package io.raftify.replication.bytecode;

import io.raftify.replication.bytecode.Entry.Kind;
import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.objectweb.asm.tree.FieldNode;

/** Finds the methods that read a bean's replicated state although they are neither commands nor queries, such as getters. */
public final class StateAccessors {

    private StateAccessors() {}

    /**
     * Returns none if the class files cannot be read, which {@link Inspection} reports.
     *
     * @param ownForm the interface of beans that write their state themselves. The fields that its methods use are state
     */
    public static Set<Method> find(Class<?> beanClass, Class<?> ownForm) {
        try {
            return find(new Program(new BeanClasses(beanClass, ownForm)));
        } catch (RuntimeException | LinkageError unreadable) {
            return Set.of();
        }
    }

    private static Set<Method> find(Program program) {
        List<Entry> entries = Entry.of(program);
        Set<FieldNode> streamed = new HashSet<>();
        entries.stream()
                .filter(entry -> program.classes().isOfOwnForm(entry.code()))
                .forEach(entry -> fieldsUsedBy(entry, program).forEach(streamed::add));
        return entries.stream()
                .filter(entry -> entry.kind() == Kind.PLAIN)
                .filter(entry -> fieldsUsedBy(entry, program)
                        .anyMatch(field -> BeanClasses.isState(field) || streamed.contains(field)))
                .map(entry -> program.classes().method(entry.code()))
                .filter(Objects::nonNull)
                .collect(Collectors.toSet());
    }

    private static Stream<FieldNode> fieldsUsedBy(Entry entry, Program program) {
        return program.codes().stream().filter(entry::reaches).flatMap(code -> program.ownFields(code.sites()));
    }
}
