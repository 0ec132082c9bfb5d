package io.raftify.replication.isolation;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.springframework.util.ClassUtils;

/** The classes that occur in replicated state. An object of any other class is copied only if it refers to state. */
public final class StateTypes {

    private final Set<Class<?>> declared;
    private final boolean open;
    private final Map<Class<?>, Boolean> included = new ConcurrentHashMap<>();

    /** @param open whether a declared type, such as an interface, allows objects of any class */
    public StateTypes(Set<Class<?>> declared, boolean open) {
        this.declared =
                declared.stream().map(ClassUtils::resolvePrimitiveIfNecessary).collect(Collectors.toSet());
        this.open = open;
    }

    Set<Class<?>> declared() {
        return declared;
    }

    /** Whether an object of exactly this class can be part of the state. */
    boolean includes(Class<?> type) {
        return open || declares(type);
    }

    /** Whether the state names this class or a supertype other than {@code Object}. */
    boolean declares(Class<?> type) {
        return included.computeIfAbsent(
                type,
                key -> (key != Object.class && declared.contains(key))
                        || declared.stream().anyMatch(each -> each != Object.class && each.isAssignableFrom(key)));
    }

    /** Whether a variable of this type can refer to a part of the state. */
    boolean overlaps(Class<?> type) {
        Class<?> boxed = ClassUtils.resolvePrimitiveIfNecessary(type);
        return type == Map.Entry.class || includes(boxed) || declared.stream().anyMatch(boxed::isAssignableFrom);
    }
}
