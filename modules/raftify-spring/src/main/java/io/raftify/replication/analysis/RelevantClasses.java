package io.raftify.replication.analysis;

import io.raftify.asm.Type;
import io.raftify.replication.bytecode.ClassOutline;
import io.raftify.replication.bytecode.ClassOutline.Call;
import io.raftify.replication.bytecode.Classes;
import io.raftify.replication.bytecode.Walk;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.LinkedMultiValueMap;
import org.springframework.util.MultiValueMap;
import org.springframework.util.ReflectionUtils;

/**
 * The classes whose code a {@link CallSearch} has to read. Neither a package nor a jar tells a library from a part of the application,
 * and the call graph of a large library takes seconds and tens of megabytes.
 *
 * <p>A class is relevant if it calls a wanted method, or leads to a relevant class. It leads to the classes that its file names, to its
 * subtypes, to its beans, and to the objects in its fields. These steps must cover every step of {@link Collaborators#follow}. A class
 * that cannot be examined is relevant. Not thread-safe.
 */
@NullMarked
final class RelevantClasses {

    /** For each class of held objects, so that a large table hides no object of another class. */
    private static final int MAX_OBJECTS_PER_HOLDER = 10_000;

    private static final String OBJECT = Type.getInternalName(Object.class);

    /** A class, which need not be loaded. */
    private static final class Node {

        /** Whether no call graph reads this class. It then leads only to its subtypes. */
        final boolean isLibrary;

        final Set<Node> predecessors = new HashSet<>();

        /** The objects in the fields of this class that have been followed, by their class. */
        final Map<Class<?>, Set<Object>> held = new HashMap<>();

        Node(boolean isLibrary) {
            this.isLibrary = isLibrary;
        }

        void leadsTo(Node next) {
            next.predecessors.add(this);
        }
    }

    private record Step(Node subject, Runnable action) {}

    private final Collaborators collaborators;
    private final Map<String, Node> nodes = new HashMap<>();
    private final MultiValueMap<String, Class<?>> beanTypes = new LinkedMultiValueMap<>();

    /** Each call that can select a wanted method, with the classes that declare such a method. */
    private final MultiValueMap<Call, Class<?>> wantedCalls = new LinkedMultiValueMap<>();

    private final Set<Object> followed = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Deque<Step> pending = new ArrayDeque<>();
    private final Set<Node> relevant = new HashSet<>();

    /** Reads no class file yet. */
    RelevantClasses(Collaborators collaborators, Collection<Class<?>> beans, Collection<Method> wanted) {
        this.collaborators = collaborators;
        collaborators.application().beanTypes().forEach(type -> beanTypes.add(Type.getInternalName(type), type));
        for (Method method : wanted) {
            addWanted(method, method.getDeclaringClass());
            beans.stream()
                    .filter(method.getDeclaringClass()::isAssignableFrom)
                    .forEach(bean -> addWanted(method, bean));
        }
    }

    /** Examines the class of this bean, and all that it leads to. This can make a class relevant that was examined earlier. */
    void examine(Class<?> bean) {
        nodeOf(bean);
        collaborators.state().valueClasses().forEach(this::nodeOf);
        complete();
    }

    boolean hasExamined(Class<?> bean) {
        return nodes.containsKey(Type.getInternalName(bean));
    }

    /** The answer holds for the methods of the beans that have been examined. */
    boolean contains(Class<?> type) {
        Node node = nodes.get(Type.getInternalName(type));
        return node == null || relevant.contains(node);
    }

    private void addWanted(Method method, Class<?> receiver) {
        String descriptor = Type.getMethodDescriptor(method);
        Classes.hierarchy(receiver)
                .map(owner -> new Call(Type.getInternalName(owner), method.getName(), descriptor))
                .forEach(call -> wantedCalls.add(call, method.getDeclaringClass()));
    }

    private void complete() {
        for (Step step = pending.poll(); step != null; step = pending.poll()) {
            try {
                step.action().run();
            } catch (RuntimeException | LinkageError unreadable) {
                // The call graph meets the same failure if a searched method gets that far.
                relevant.add(step.subject());
            }
        }
        relevant.addAll(Walk.from(relevant, node -> node.predecessors.stream()));
    }

    private Node nodeOf(Class<?> type) {
        return nodeOf(Type.getInternalName(type), type);
    }

    /** The loader of {@code user} finds the class. */
    private Node nodeOf(String name, Class<?> user) {
        return nodes.computeIfAbsent(name, unknown -> {
            Node node = new Node(!collaborators.code().mayContain(name, user));
            if (!node.isLibrary) {
                pending.add(new Step(node, () -> addBeans(node, name)));
                pending.add(new Step(
                        node, () -> ClassOutline.of(name, user).ifPresent(file -> read(node, name, file, user))));
            }
            return node;
        });
    }

    private void read(Node node, String name, ClassOutline file, Class<?> user) {
        for (String named : file.namedClasses()) {
            Node next = nodeOf(named, user);
            if (!next.isLibrary) {
                node.leadsTo(next);
            }
        }
        for (Call call : file.calls()) {
            // A call graph links the methods of Object to the code that creates the object.
            if (!call.name().equals("<init>") && !call.owner().equals(OBJECT)) {
                node.leadsTo(nodeOf(call.owner(), user));
            }
            for (Class<?> owner : wantedCalls.getOrDefault(call, List.of())) {
                relevant.add(node);
                // The call graph also needs the code that supplies the receiver.
                relevant.add(nodeOf(owner));
            }
        }
        file.directSupertypes().forEach(supertype -> addSubtype(supertype, node, user));
        if (file.hasStaticVariables()) {
            Classes.loadIfPresent(user, name).forEach(this::addStaticVariables);
        }
    }

    private void addSubtype(String name, Node subtype, Class<?> user) {
        Node supertype = nodeOf(name, user);
        supertype.leadsTo(subtype);
        if (supertype.isLibrary) {
            Classes.loadIfPresent(user, name)
                    .flatMap(Classes::withSupertypes)
                    .forEach(level -> nodeOf(level).leadsTo(subtype));
        }
    }

    private void addBeans(Node node, String name) {
        for (Class<?> type : beanTypes.getOrDefault(name, List.of())) {
            for (Object bean : collaborators.application().beansOf(type)) {
                if (bean instanceof Class<?> notYetCreated) {
                    node.leadsTo(nodeOf(notYetCreated));
                } else {
                    add(node, bean);
                }
            }
        }
    }

    private void addStaticVariables(Class<?> type) {
        for (Field field : fieldsOf(type)) {
            if (Modifier.isStatic(field.getModifiers())
                    && collaborators.entersField(field)
                    && HeldObjects.isSafeToRead(field, collaborators.files())) {
                addField(field, type);
            }
        }
    }

    private void addField(Field field, Object owner) {
        Node holder = nodeOf(field.getDeclaringClass());
        Object value = HeldObjects.valueOf(field, owner);
        if (value != null) {
            add(holder, value);
            Collaborators.deferredType(field, value)
                    .filter(collaborators.code()::contains)
                    .ifPresent(type -> holder.leadsTo(nodeOf(type)));
        }
    }

    private void add(Node holder, @Nullable Object value) {
        if (value == null || isPlainData(value.getClass())) {
            return;
        }
        Set<Object> held = holder.held.computeIfAbsent(
                value.getClass(), type -> Collections.newSetFromMap(new IdentityHashMap<>(0)));
        if (held.size() >= MAX_OBJECTS_PER_HOLDER) {
            relevant.add(holder);
        } else if (held.add(value)) {
            pending.add(new Step(holder, () -> follow(holder, value)));
        }
    }

    /** Large tables of texts or numbers must not use up the limit of their holder. */
    private static boolean isPlainData(Class<?> type) {
        return type.isArray()
                ? isPlainData(type.getComponentType())
                : type == String.class || ClassUtils.isPrimitiveOrWrapper(type);
    }

    private void follow(Node holder, Object value) {
        Class<?> type = value.getClass();
        if (!collaborators.entersObject(value)) {
            return;
        }
        if (value instanceof Advised proxy) {
            add(holder, AopProxyUtils.getSingletonTarget(proxy));
        } else if (type.isHidden()) {
            if (collaborators.code().contains(type.getNestHost())) {
                holder.leadsTo(nodeOf(type.getNestHost()));
                addCaptured(holder, value);
            }
        } else if (collaborators.code().contains(type) && !Proxy.isProxyClass(type)) {
            addObject(holder, value);
        } else if (HeldObjects.isKotlinLazy(type)) {
            addCaptured(holder, value);
        } else {
            collaborators.contentOf(value).forEach(element -> add(holder, element));
        }
    }

    private void addCaptured(Node holder, Object value) {
        ReflectionUtils.doWithLocalFields(value.getClass(), field -> add(holder, HeldObjects.valueOf(field, value)));
    }

    private void addObject(Node holder, Object object) {
        boolean isNew = followed.add(object);
        for (Class<?> level = object.getClass(); level != null; level = level.getSuperclass()) {
            if (collaborators.code().contains(level)) {
                holder.leadsTo(nodeOf(level));
                if (isNew) {
                    fieldsOf(level).stream()
                            .filter(collaborators::entersField)
                            .forEach(field -> addField(field, object));
                }
            }
        }
    }

    private static List<Field> fieldsOf(Class<?> type) {
        try {
            return List.of(type.getDeclaredFields());
        } catch (NoClassDefFoundError optionalDependency) {
            // A call graph cannot follow the fields of this class either.
            return List.of();
        }
    }
}
