package io.raftify.replication.isolation;

import io.raftify.replication.encoding.exact.ValueChecks;
import io.raftify.replication.types.ClassModel;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** An object that is copied field by field. No constructor runs, except that of a record, whose fields cannot be set. */
final class ObjectNode extends Node {

    private final Declared declared;
    private final Layout layout;
    private @Nullable Object allocated;

    ObjectNode(Object original, Declared declared, Layout layout) throws IllegalAccessException {
        super(original, layout.mutableState, layout.read(original));
        this.declared = declared;
        this.layout = layout;
    }

    @Override
    Declared typeOf(int part) {
        return layout.slots.get(part).type();
    }

    @Override
    @Nullable Object allocate() throws IllegalAccessException {
        Class<?> type = original.getClass();
        if (type.isHidden()) {
            throw new NotCopyableException(Nodes.LAMBDA);
        }
        if (layout.closedSuperclass != null) {
            throw new NotCopyableException(type.getName() + " inherits private fields from "
                    + layout.closedSuperclass.getName() + "; return a record or a collection of java.util");
        }
        if (type.isRecord()) {
            return null;
        }
        allocated = ClassModel.of(type).newInstance();
        // In a cycle, a hash code may be computed before the parts are copied.
        layout.write(allocated, parts);
        return allocated;
    }

    @Override
    Object build(@Nullable Object[] copiedParts, boolean replaced) throws ReflectiveOperationException {
        if (original instanceof Record) {
            return buildRecord(copiedParts);
        }
        Object target = Objects.requireNonNull(allocated);
        if (!replaced) {
            return target;
        }
        layout.write(target, copiedParts);
        return findsItsKeys(target) ? target : rehashed(target);
    }

    /** The hash table of another library is outdated if its keys were copied and hash by identity. */
    private static boolean findsItsKeys(Object copy) {
        if (copy instanceof Map<?, ?> map) {
            return map.keySet().stream().allMatch(map::containsKey);
        }
        return !(copy instanceof Set<?> set) || set.stream().allMatch(set::contains);
    }

    private Object rehashed(Object table) {
        Object rehashed =
                table instanceof Map<?, ?> map ? new LinkedHashMap<>(map) : new LinkedHashSet<>((Set<?>) table);
        if (declared.raw() == Object.class || !declared.raw().isInstance(rehashed)) {
            throw new NotCopyableException("a copy of " + table.getClass().getName()
                    + " would not find its keys; declare it as a Set or Map, or give the keys equals and hashCode");
        }
        return rehashed;
    }

    private Object buildRecord(@Nullable Object[] components) throws ReflectiveOperationException {
        Object record = ClassModel.of(original.getClass()).construct(components);
        @Nullable Object[] stored = layout.read(record);
        for (int i = 0; i < stored.length; i++) {
            if (ValueChecks.differenceBetween(components[i], stored[i]) != null) {
                throw new NotCopyableException("the constructor of "
                        + original.getClass().getName() + " changes the component '"
                        + layout.slots.get(i).field().getName() + "' each time; move that step to a factory method");
            }
        }
        return record;
    }
}
