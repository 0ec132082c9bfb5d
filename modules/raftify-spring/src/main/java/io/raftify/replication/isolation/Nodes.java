package io.raftify.replication.isolation;

import io.raftify.replication.encoding.containers.Contents;
import io.raftify.replication.encoding.exact.ConvertedValues;
import io.raftify.replication.kotlin.KotlinTypes;
import io.raftify.replication.stored.RangeMap;
import io.raftify.replication.types.ClassModel;
import io.raftify.replication.types.ValueType;
import java.io.InputStream;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.nio.Buffer;
import java.util.Collection;
import java.util.Enumeration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.Spliterator;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.BaseStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.core.ResolvableType;

/** Decides how an object is copied, by its actual class. Thread-safe. */
final class Nodes {

    static final String LAMBDA = "a lambda reads the state after the lock is released; return its result";

    private static final List<Class<?>> CURSORS =
            List.of(Iterator.class, Enumeration.class, Spliterator.class, BaseStream.class);

    private enum Kind {
        SHARED,
        ARRAY,
        CONVERTED,
        COLLECTION,
        JDK,
        THROWABLE,
        HANDLE,
        OBJECT
    }

    private final StateTypes state;
    private final Set<Object> services;
    private final Set<Object> replicatedBeans;
    private final Map<Class<?>, Kind> kinds = new ConcurrentHashMap<>();
    private final Map<Class<?>, Layout> layouts = new ConcurrentHashMap<>();

    /** Both sets compare by identity. */
    Nodes(StateTypes state, Set<Object> services, Set<Object> replicatedBeans) {
        this.state = state;
        this.services = services;
        this.replicatedBeans = replicatedBeans;
    }

    static boolean isContainer(Class<?> type) {
        return Collection.class.isAssignableFrom(type) || Map.class.isAssignableFrom(type);
    }

    /** Why objects of this type read the state later, as a clause; null if they do not. */
    @Nullable String problemWithLazy(Class<?> type) {
        for (Class<?> cursor : CURSORS) {
            if (cursor.isAssignableFrom(type)) {
                return "its " + cursor.getSimpleName() + " reads the state after the lock is released; return a list";
            }
        }
        boolean wrapsBytes = Buffer.class.isAssignableFrom(type) || InputStream.class.isAssignableFrom(type);
        return wrapsBytes && state.includes(byte[].class)
                ? "its " + type.getSimpleName() + " can wrap an array of the state; return a byte[]"
                : null;
    }

    /**
     * Returns null for an object that is shared without inspection.
     *
     * @throws NotCopyableException if it is shared although it can reach the state
     */
    @Nullable Node of(Object value, Declared type) throws IllegalAccessException {
        Class<?> actual = value.getClass();
        Kind kind = kinds.get(actual);
        return switch (kind != null ? kind : kinds.computeIfAbsent(actual, this::kindOf)) {
            case SHARED -> null;
            case ARRAY -> WrapperNode.ofArray(value, type, state);
            // A stored map rejects any access outside the lock, and may not fit into the heap.
            case COLLECTION -> RangeMap.isView(value) ? null : CollectionNode.of(value, type);
            case CONVERTED -> WrapperNode.ofConverted(value, state);
            case JDK -> ofJdk(value, type);
            case THROWABLE -> new ThrowableNode((Throwable) value, layoutOf(actual));
            case HANDLE -> ofHandle(value);
            case OBJECT -> RangeMap.isView(value) ? null : ofObject(value, type);
        };
    }

    /** Whether {@link #of} would iterate over the value. */
    boolean iterates(Object value) {
        Class<?> type = value.getClass();
        if (!isContainer(type) || RangeMap.isView(value) || replicatedBeans.contains(value)) {
            return false;
        }
        Kind kind = kinds.computeIfAbsent(type, this::kindOf);
        return kind == Kind.COLLECTION || (kind == Kind.OBJECT && layoutOf(type).closedSuperclass != null);
    }

    /** Whether the value is a resource, or is shared between threads. {@link #of} iterates over the containers in it. */
    boolean isHandle(Object value) {
        return kinds.computeIfAbsent(value.getClass(), this::kindOf) == Kind.HANDLE;
    }

    private Kind kindOf(Class<?> type) {
        if (type.isArray()) {
            return Kind.ARRAY;
        } else if (ConvertedValues.hasConverter(type)) {
            return Kind.CONVERTED;
        } else if (ValueType.of(ResolvableType.forClass(type)).isImmutable()
                || Logger.class.isAssignableFrom(type)
                || KotlinTypes.isObject(type)) {
            return Kind.SHARED;
        } else if (Throwable.class.isAssignableFrom(type)) {
            return Kind.THROWABLE;
        } else if (Handles.isHandle(type) && !state.declares(type) && (!ClassModel.isJdk(type) || isContainer(type))) {
            return Kind.HANDLE;
        } else if (isContainer(type) && (ClassModel.isJdk(type) || isUnnamedView(type))) {
            return Kind.COLLECTION;
        }
        return ClassModel.isJdk(type) ? Kind.JDK : Kind.OBJECT;
    }

    private @Nullable Node ofHandle(Object handle) throws IllegalAccessException {
        if (!services.contains(handle) && !replicatedBeans.contains(handle)) {
            Class<?> actual = handle.getClass();
            if (Handles.holds(
                    ClassModel.isJdk(actual)
                            ? Contents.of(handle)
                            : layoutOf(actual).read(handle),
                    this::isEntity)) {
                throw new NotCopyableException(
                        actual.getName()
                                + " is a resource or is shared between threads, and holds a part of the state; fill it with the result of a query");
            }
        }
        return null;
    }

    private boolean isEntity(Object value) {
        Class<?> actual = value.getClass();
        return state.declares(actual)
                && !ClassModel.isJdk(actual)
                && !(value instanceof Enum<?>)
                && layoutOf(actual).mutableState;
    }

    /** No caller can depend on such a class, and it often holds the bean that created it. */
    private static boolean isUnnamedView(Class<?> type) {
        boolean hidden = type.isAnonymousClass() || type.isLocalClass() || Modifier.isPrivate(type.getModifiers());
        return hidden
                && ClassModel.isJdk(type.getSuperclass())
                && Stream.of(type.getInterfaces()).allMatch(ClassModel::isJdk)
                && Stream.of(type.getDeclaredFields())
                        .anyMatch(field -> field.getName().startsWith("this$"));
    }

    private @Nullable Node ofJdk(Object value, Declared type) {
        String problem = problemWithLazy(value.getClass());
        if (problem != null) {
            throw new NotCopyableException(problem);
        }
        return WrapperNode.of(value, type, state);
    }

    private @Nullable Node ofObject(Object value, Declared type) throws IllegalAccessException {
        Class<?> actual = value.getClass();
        if (replicatedBeans.contains(value) || (services.contains(value) && !isContainer(actual))) {
            return null;
        }
        if (Proxy.isProxyClass(actual)) {
            throw new NotCopyableException("a dynamic proxy hides the objects that it reads; return a record");
        }
        Layout layout = layoutOf(actual);
        if (layout.isConstant(value)) {
            return null;
        }
        if (layout.closedSuperclass != null && isContainer(actual)) {
            return CollectionNode.ofSubclass(value, type, layout);
        }
        Node node = new ObjectNode(value, type, layout);
        for (int i = 0; i < node.parts.length; i++) {
            boolean captured = actual.isHidden() || layout.slots.get(i).field().isSynthetic();
            if (captured && replicatedBeans.contains(node.parts[i])) {
                throw new NotCopyableException(
                        actual.isHidden()
                                ? LAMBDA
                                : actual.getName()
                                        + " is an inner class of the bean, and can read its fields; make it static");
            }
        }
        return node;
    }

    private Layout layoutOf(Class<?> type) {
        Layout layout = layouts.get(type);
        return layout != null ? layout : layouts.computeIfAbsent(type, key -> new Layout(key, state));
    }
}
