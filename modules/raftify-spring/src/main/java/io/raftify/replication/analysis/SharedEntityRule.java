package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.asm.tree.analysis.SourceValue;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.springframework.core.ResolvableType;

/**
 * Finds a command that stores the object of a constant or of another unreplicated field, although commands change objects of its class.
 * A rollback does not start from that field, and a snapshot separates the two.
 */
@NullMarked
record SharedEntityRule(Reach commands, StateWrites writes, Findings findings) {

    private static final Pattern STORES =
            Pattern.compile("java/util/\\S+ (add|put|offer|push|set|replace|merge|compute)");

    void check() {
        Set<Field> outside = commands.fields(commands.sites().filter(site -> !site.isAssignment()))
                .filter(this::isOutsideState)
                .collect(Collectors.toSet());
        outside.removeIf(field -> !isChanged(contentOf(ResolvableType.forField(field))));
        if (outside.isEmpty()) {
            return;
        }
        for (Site site : commands.sites().toList()) {
            storedBy(site)
                    .flatMap(this::fieldsThatKeep)
                    .filter(outside::contains)
                    .distinct()
                    .forEach(field -> findings.add(Cause.SHARED_ENTITY, site, WriteRule.nameOf(field)));
        }
    }

    private boolean isOutsideState(Field field) {
        return isRoot(field) && !commands.isState(field) && !commands.state().isStreamed(field);
    }

    private boolean isRoot(Field field) {
        return Modifier.isStatic(field.getModifiers()) || commands.state().isOfABean(field);
    }

    /** The class of the elements if the type is a container, and otherwise its own class. */
    private static Class<?> contentOf(ResolvableType type) {
        if (type.isArray()) {
            return type.getComponentType().toClass();
        } else if (Map.class.isAssignableFrom(type.toClass())) {
            return type.asMap().getGeneric(1).toClass();
        }
        return Collection.class.isAssignableFrom(type.toClass())
                ? type.asCollection().getGeneric(0).toClass()
                : type.toClass();
    }

    private boolean isChanged(Class<?> type) {
        return commands.state().users().containsKey(type)
                && commands.sites().anyMatch(site -> changesStoredObject(site, type));
    }

    private boolean changesStoredObject(Site site, Class<?> type) {
        Field field = commands.field(site);
        return field != null
                && !isRoot(field)
                && field.getDeclaringClass().isAssignableFrom(type)
                && WriteRule.changes(site, field)
                && writes.mayBeState(site.receiver());
    }

    /** The values that the instruction puts into the state, or into an object of one of its classes. */
    private Stream<SourceValue> storedBy(Site site) {
        if (site instanceof Call call) {
            boolean stores = !call.isStatic() && call.is(STORES) && writes.mayBeState(call.receiver());
            return stores ? call.passed().stream().flatMap(this::withResultsOfLambdas) : Stream.empty();
        }
        return commands.fields(Stream.of(site))
                .filter(field ->
                        site.opcode() == Opcodes.PUTFIELD && commands.state().isStored(field))
                .map(_ -> site.operand(0));
    }

    private Stream<SourceValue> withResultsOfLambdas(SourceValue value) {
        Stream<SourceValue> results = commands.sources(value)
                .flatMap(source -> source instanceof Call lambda && lambda.isLater()
                        ? commands.targets(lambda).stream()
                        : Stream.empty())
                .flatMap(Code::results);
        return Stream.concat(Stream.of(value), results);
    }

    /** The roots that hold the value or its elements, with no field between them. */
    private Stream<Field> fieldsThatKeep(SourceValue value) {
        return Stream.of(List.<String>of(), List.of(Ownership.ELEMENT)).flatMap(path -> {
            Trace trace = new Trace(commands, new SourceValue(1));
            trace.add(value, path, List.of());
            return new Ownership(commands, trace, _ -> true).roots().stream();
        });
    }
}
