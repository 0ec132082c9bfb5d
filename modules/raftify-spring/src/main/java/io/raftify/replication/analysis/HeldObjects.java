package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.asm.tree.FieldInsnNode;
import io.raftify.asm.tree.MethodInsnNode;
import io.raftify.replication.analysis.CallGraph.Access;
import io.raftify.replication.analysis.CallGraph.Node;
import io.raftify.replication.bytecode.Instructions;
import io.raftify.replication.bytecode.UnknownReachException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.LinkedMultiValueMap;
import org.springframework.util.MultiValueMap;
import org.springframework.util.ReflectionUtils;

/** Extends a {@link CallGraph} by the existing objects in the fields that its code reads, such as injected beans. Not thread-safe. */
@NullMarked
public final class HeldObjects {

    /** More objects of one class are data, and are unlikely to lead to further code. */
    private static final int MAX_OBJECTS_PER_CLASS = 1_000;

    /** Decides how far the objects are followed. */
    public interface Guide {

        /** Called once for each field that the code uses. */
        boolean entersField(Field field);

        boolean entersObject(Object value);

        boolean mayHoldCallbacks(Field field);

        /** The objects to follow within an object of a library. */
        default Collection<?> contentOf(Object container) {
            return List.of();
        }

        /** The names of the methods that are likely to have created a lambda. */
        default Set<String> creatorsOf(Object lambda) {
            return Set.of();
        }

        /** Called for code that cannot be followed. */
        default void unknown(Throwable reason) {
            CallGraph.fail(reason);
        }
    }

    private record Held(Node holder, Object value) {}

    private final ClassFiles files;
    private final CallGraph graph;
    private final Predicate<Class<?>> application;
    private final Guide guide;
    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Map<Field, Object> statics = new HashMap<>();
    private final Set<Field> used = new LinkedHashSet<>();
    private final Deque<Held> pending = new ArrayDeque<>();

    /** Both by the class that declares the fields. */
    private final MultiValueMap<Class<?>, Object> owners = new LinkedMultiValueMap<>();

    private final MultiValueMap<Class<?>, Field> entered = new LinkedMultiValueMap<>();

    public HeldObjects(ClassFiles files, Predicate<Class<?>> application, Guide guide) {
        this.application = application;
        this.guide = guide;
        this.files = files;
        this.graph = CallGraph.ofApplication(files, application, access -> use(access.field()), guide::unknown);
    }

    public CallGraph graph() {
        return graph;
    }

    /** Adds an object that the code can call through any of its types. */
    public void hold(Object object) {
        graph.hold(ClassUtils.getUserClass(object));
        addOwner(object);
    }

    /** Follows the fields of an object, without making it the receiver of any call. */
    void addOwner(Object object) {
        if (owners.getOrDefault(object.getClass(), List.of()).size() < MAX_OBJECTS_PER_CLASS && seen.add(object)) {
            for (Class<?> level = object.getClass(); level != null; level = level.getSuperclass()) {
                owners.add(level, object);
                entered.getOrDefault(level, List.of())
                        .forEach(field -> add(new Access(field, false), valueOf(field, object)));
            }
        }
    }

    void add(Node holder, @Nullable Object value) {
        if (value != null) {
            pending.add(new Held(holder, value));
        }
    }

    /** Reads all code and objects that have become reachable. */
    public void complete() {
        graph.complete();
        for (Held next = pending.poll(); next != null; next = pending.poll()) {
            try {
                follow(next.holder(), next.value());
            } catch (UnknownReachException | LinkageError reason) {
                guide.unknown(reason);
            }
            graph.complete();
        }
    }

    /** What a field holds in the objects that were followed. */
    List<Object> valuesOf(Field field) {
        if (Modifier.isStatic(field.getModifiers())) {
            return Stream.ofNullable(statics.get(field)).toList();
        }
        return valuesOf(field, ownersOf(field));
    }

    static List<Object> valuesOf(Field field, List<Object> owners) {
        return owners.stream()
                .flatMap(owner -> Stream.ofNullable(valueOf(field, owner)))
                .toList();
    }

    /** The objects that were followed, and have this instance field. */
    List<Object> ownersOf(Field field) {
        return List.copyOf(owners.getOrDefault(field.getDeclaringClass(), List.of()));
    }

    /** The objects whose fields were followed. */
    List<Object> all() {
        return owners.getOrDefault(Object.class, List.of());
    }

    List<Field> usedFields() {
        return List.copyOf(used);
    }

    boolean hasObjectsOf(Class<?> type) {
        return owners.containsKey(type);
    }

    private void use(Field field) {
        if (!used.add(field) || !guide.entersField(field)) {
            return;
        }
        if (!Modifier.isStatic(field.getModifiers())) {
            entered.add(field.getDeclaringClass(), field);
        } else if (hasObjectsOf(field.getDeclaringClass()) || isSafeToRead(field, files)) {
            statics.computeIfAbsent(field, unused -> valueOf(field, field.getDeclaringClass()));
        }
        valuesOf(field).forEach(value -> add(new Access(field, false), value));
        // A holder's default no longer counts once the application has replaced it.
        Object current = statics.get(field);
        if (guide.mayHoldCallbacks(field) && (current == null || Modifier.isFinal(field.getModifiers()))) {
            graph.holdCallbacksOf(field);
        }
    }

    /**
     * Reading a static field may run its class's initializer earlier than the application would. That is accepted for the holder of a
     * clock or a bean, if it calls nothing but {@code java.time}.
     */
    static boolean isSafeToRead(Field field, ClassFiles files) {
        Class<?> owner = field.getDeclaringClass();
        return !Modifier.isFinal(field.getModifiers())
                && Modifier.isAbstract(field.getType().getModifiers())
                && owner.getSuperclass() == Object.class
                && Instructions.methods(files.of(owner), "<clinit>")
                        .flatMap(Instructions::of)
                        .noneMatch(instruction ->
                                (instruction instanceof MethodInsnNode call && !call.owner.startsWith("java/time/"))
                                        || (instruction instanceof FieldInsnNode read
                                                && read.getOpcode() == Opcodes.GETSTATIC
                                                && !read.owner.startsWith("java/")));
    }

    private void follow(Node holder, Object value) {
        Class<?> type = value.getClass();
        if (!guide.entersObject(value)) {
            return;
        }
        if (value instanceof Advised proxy) {
            add(holder, AopProxyUtils.getSingletonTarget(proxy));
        } else if (type.isHidden()) {
            if (application.test(type.getNestHost())) {
                graph.holdLambda(holder, type, guide.creatorsOf(value));
                addFields(holder, value);
            }
        } else if (application.test(type) && !Proxy.isProxyClass(type)) {
            hold(value);
        } else if (isKotlinLazy(type)) {
            addFields(holder, value);
        } else if (seen.add(value)) {
            guide.contentOf(value).forEach(element -> add(holder, element));
        }
    }

    /** Kotlin's {@code by lazy} holds its initializer, and later its value. */
    static boolean isKotlinLazy(Class<?> type) {
        return type.getName().startsWith("kotlin.") && type.getName().endsWith("LazyImpl");
    }

    private void addFields(Node holder, Object value) {
        if (seen.add(value)) {
            ReflectionUtils.doWithLocalFields(value.getClass(), field -> add(holder, valueOf(field, value)));
        }
    }

    /** Such as {@code List.of()}, which unrelated fields hold too. */
    public static boolean isShared(Object value) {
        return value.getClass()
                .getName()
                .matches("java\\.util\\.(ImmutableCollections|Collections\\$Empty|Optional).*");
    }

    /** Null also if the field's module denies access. */
    static @Nullable Object valueOf(Field field, Object owner) {
        return field.trySetAccessible() ? ReflectionUtils.getField(field, owner) : null;
    }
}
