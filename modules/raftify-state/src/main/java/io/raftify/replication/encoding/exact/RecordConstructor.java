package io.raftify.replication.encoding.exact;

import io.raftify.replication.bytecode.ConstructorCode;
import io.raftify.replication.types.ClassModel;
import java.lang.reflect.Constructor;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** What the bytecode of a record's canonical constructor says about its arguments. */
@NullMarked
final class RecordConstructor {

    private static final ClassValue<RecordConstructor> OF_RECORD = new ClassValue<>() {
        @Override
        protected RecordConstructor computeValue(Class<?> record) {
            return new RecordConstructor(ClassModel.of(record));
        }
    };

    private final boolean onlyAssignsOrCopies;

    /** By component. The JVM needs long to find that a value lacks an interface, so only these components are tested. */
    private final boolean[] canBeSetOrMap;

    private RecordConstructor(ClassModel model) {
        Constructor<?> canonical = model.constructor();
        onlyAssignsOrCopies = canonical != null && ConstructorCode.conditionsOf(canonical, model.components()) != null;
        canBeSetOrMap = new boolean[model.components().size()];
        for (int i = 0; i < canBeSetOrMap.length; i++) {
            canBeSetOrMap[i] = canBeSetOrMap(model.components().get(i).getType());
        }
    }

    static RecordConstructor of(Class<?> record) {
        return OF_RECORD.get(record);
    }

    private static boolean canBeSetOrMap(Class<?> declared) {
        return Stream.of(Set.class, Map.class)
                .anyMatch(container -> declared.isAssignableFrom(container) || container.isAssignableFrom(declared));
    }

    boolean onlyAssignsOrCopies() {
        return onlyAssignsOrCopies;
    }

    /** A constructor may replace a null by a default. Its copy of a set or a map can join keys that a comparator tells apart. */
    boolean certainlyKeeps(@Nullable Object[] arguments) {
        if (!onlyAssignsOrCopies || arguments.length != canBeSetOrMap.length) {
            return false;
        }
        for (int i = 0; i < arguments.length; i++) {
            Object argument = arguments[i];
            if (argument == null
                    || (canBeSetOrMap[i] && (argument instanceof Set<?> || argument instanceof Map<?, ?>))) {
                return false;
            }
        }
        return true;
    }
}
