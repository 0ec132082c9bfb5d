package io.raftify.replication.analysis;

import io.raftify.annotation.ReplicatedState;
import io.raftify.asm.Opcodes;
import io.raftify.replication.bytecode.Classes;
import io.raftify.replication.encoding.containers.AtomicHolder;
import io.raftify.replication.encoding.containers.Tracked;
import io.raftify.replication.encoding.exact.ConvertedValues;
import io.raftify.replication.stored.RangeMap;
import io.raftify.replication.types.ValueType;
import java.lang.reflect.Field;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import org.springframework.util.MultiValueMap;

/**
 * Finds a field outside the state that keeps a mutable object of the initial state. The restore of a snapshot fills the collection or the
 * atomic holder of a replicated field in place, but replaces its elements, a converted collection and any other object.
 */
@NullMarked
final class AliasRule {

    /** A constructor that adds more elements to one collection is unlikely to keep one of them. */
    private static final int MAX_ELEMENTS = 1_000;

    private static final Pattern COPIES = Pattern.compile("\\S+ (copyOf|clone|to\\p{Lu})");

    private final Set<Object> replaced = Collections.newSetFromMap(new IdentityHashMap<>());

    private final Set<Field> replacedFields = new HashSet<>();

    /** Takes the values of the replicated fields. */
    AliasRule(MultiValueMap<Field, Object> values) {
        List<Object> roots = values.values().stream().flatMap(List::stream).toList();
        roots.stream()
                .flatMap(AliasRule::replacedIn)
                .filter(AliasRule::isMutable)
                .forEach(replaced::add);
        roots.stream().filter(AliasRule::isFilledInPlace).forEach(replaced::remove);
        values.forEach((field, held) -> {
            if (held.stream().anyMatch(replaced::contains)) {
                replacedFields.add(field);
            }
        });
    }

    private static boolean isFilledInPlace(Object root) {
        boolean isContainer =
                root instanceof Map || root instanceof Collection || AtomicHolder.of(root.getClass()) != null;
        return isContainer && !ConvertedValues.hasConverter(Tracked.target(root).getClass());
    }

    private static Stream<?> replacedIn(Object root) {
        if (root instanceof RangeMap) {
            return Stream.empty();
        } else if (!isFilledInPlace(root)) {
            return Stream.of(root);
        } else if (root instanceof Map<?, ?> map) {
            return map.values().stream().limit(MAX_ELEMENTS);
        } else if (root instanceof Collection<?> elements) {
            return elements.stream().limit(MAX_ELEMENTS);
        }
        return Stream.empty();
    }

    private static boolean isMutable(@Nullable Object value) {
        return value != null
                && !HeldObjects.isShared(value)
                && !ValueType.of(ResolvableType.forClass(value.getClass())).isImmutable();
    }

    void check(Reach reach, Site site, Findings findings) {
        Field field = site.opcode() == Opcodes.GETFIELD ? reach.field(site) : null;
        if (field == null
                || field.isAnnotationPresent(ReplicatedState.class)
                || reach.state().isStreamed(field)) {
            return;
        }
        if (holdsReplacedObject(reach, field) || isViewOfReplacedObject(reach, field)) {
            findings.add(Cause.ALIAS, site, WriteRule.nameOf(field));
        }
    }

    private boolean holdsReplacedObject(Reach reach, Field field) {
        return reach.objects().valuesOf(field).stream().anyMatch(replaced::contains);
    }

    /** Whether the field gets a collection from a method of such an object, as with {@code multimap.asMap()}. */
    private boolean isViewOfReplacedObject(Reach reach, Field field) {
        if (!reach.state().contains(field)) {
            return false;
        }
        return reach.assignedValues(field)
                .filter(value -> value instanceof Call call ? mayReturnView(reach, call) : isFieldRead(value))
                .flatMap(value -> reach.sources(value.receiver()))
                .anyMatch(receiver ->
                        replacedFields.stream().anyMatch(owner -> FieldStatements.uses(receiver.instruction(), owner)));
    }

    /** A method of the application counts only if it returns a field, or what a method other than a copy makes of one. */
    private static boolean mayReturnView(Reach reach, Call call) {
        Class<?> owner = reach.load(call.code(), call.owner()).orElse(Object.class);
        if (!reach.applicationCode().contains(owner)) {
            return true;
        }
        return Classes.hierarchy(owner)
                .flatMap(level -> Classes.declared(level, call.name() + call.descriptor()))
                .limit(1)
                .flatMap(reach.files()::code)
                .flatMap(Code::results)
                .flatMap(reach::sources)
                .flatMap(result -> result instanceof Call view && !view.is(COPIES)
                        ? view.arguments().stream().limit(1).flatMap(reach::sources)
                        : Stream.of(result))
                .anyMatch(AliasRule::isFieldRead);
    }

    private static boolean isFieldRead(Site site) {
        return site.opcode() == Opcodes.GETFIELD;
    }
}
