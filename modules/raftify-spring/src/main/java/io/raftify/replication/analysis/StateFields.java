package io.raftify.replication.analysis;

import io.raftify.annotation.Derived;
import io.raftify.annotation.Deterministic;
import io.raftify.annotation.ReplicatedState;
import io.raftify.asm.Type;
import io.raftify.replication.analysis.CallGraph.Signature;
import io.raftify.replication.bytecode.ApplicationCode;
import io.raftify.replication.bytecode.Classes;
import io.raftify.replication.bytecode.Subclasses;
import io.raftify.replication.encoding.containers.AtomicHolder;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.springframework.beans.BeanUtils;
import org.springframework.core.ResolvableType;
import org.springframework.util.LinkedMultiValueMap;
import org.springframework.util.MultiValueMap;

/** The fields, objects and classes that make up the replicated state of an application. */
@NullMarked
final class StateFields {

    private static final Set<String> IMPLICIT = Set.of("hashCode", "equals", "compareTo", "toString");

    private final ApplicationCode code;
    private final Map<Class<?>, Class<?>> users = new HashMap<>();
    private final Set<Field> fields = new HashSet<>();
    private final Map<Field, Class<?>> stored = new LinkedHashMap<>();
    private final Map<Class<?>, Class<?>> resultUsers = new HashMap<>();
    private final Set<String> beanClasses = new HashSet<>();
    private final Set<Class<?>> streamedClasses = new HashSet<>();
    private final Set<Object> objects = Collections.newSetFromMap(new IdentityHashMap<>());
    private final MultiValueMap<Field, Object> marked = new LinkedMultiValueMap<>();
    private final Set<Class<?>> inState = new LinkedHashSet<>();
    private final Set<Class<?>> inCommands = new LinkedHashSet<>();
    private final Set<Class<?>> inRows = new HashSet<>();
    private final Set<Class<?>> inQueries = new LinkedHashSet<>();
    private final Set<Class<?>> inResults = new LinkedHashSet<>();
    /** The replicated fields with {@code @Deterministic}, by the internal name of each class in them. */
    private final MultiValueMap<String, Field> reviewed = new LinkedMultiValueMap<>();

    /** @param ownForm the interface of beans that serialize themselves */
    StateFields(List<Application.Bean> beans, ApplicationCode code, Class<?> ownForm) {
        this.code = code;
        for (Application.Bean bean : beans) {
            Classes.withSupertypes(bean.type()).map(Type::getInternalName).forEach(beanClasses::add);
            if (ownForm.isInstance(bean.target())) {
                Classes.withSupertypes(bean.type()).forEach(streamedClasses::add);
            }
            for (Field field : bean.state()) {
                fields.add(field);
                if (field.isAnnotationPresent(ReplicatedState.class)) {
                    stored.putIfAbsent(field, bean.type());
                }
                Object value = HeldObjects.valueOf(field, bean.target());
                if (value != null && hasIdentity(value)) {
                    objects.add(value);
                }
                if (value != null && field.isAnnotationPresent(ReplicatedState.class)) {
                    marked.add(field, value);
                }
                addClasses(ResolvableType.forField(field, bean.type()), bean.type(), inState, users);
                if (field.isAnnotationPresent(Deterministic.class)) {
                    addReviewedClasses(field, bean.type());
                }
                if (field.getType().getName().equals("io.raftify.replication.StoredMap")) {
                    addClasses(ResolvableType.forField(field, bean.type()), bean.type(), inRows, users);
                }
            }
            for (Method command : bean.commands()) {
                addParameters(command, bean.type(), inCommands);
                addClasses(
                        ResolvableType.forMethodReturnType(command, bean.type()), bean.type(), inResults, resultUsers);
            }
            bean.queries().forEach(method -> addParameters(method, bean.type(), inQueries));
        }
        for (Class<?> type : inState) {
            Stream.of(type.getDeclaredFields())
                    .filter(StateFields::isData)
                    .forEach(field -> stored.putIfAbsent(field, Objects.requireNonNull(users.get(type))));
        }
    }

    private static boolean isData(Field field) {
        return !Modifier.isStatic(field.getModifiers()) && !field.isAnnotationPresent(Derived.class);
    }

    private void addReviewedClasses(Field field, Class<?> bean) {
        Set<Class<?>> classes = new HashSet<>();
        addClasses(ResolvableType.forField(field, bean), bean, classes, users);
        classes.forEach(type -> reviewed.add(Type.getInternalName(type), field));
    }

    /** Whether a replicated field that has the class suppresses that kind of finding. Takes the internal name of the class. */
    boolean isReviewed(String owner, Deterministic.Kind kind) {
        return reviewed.getOrDefault(owner, List.of()).stream().anyMatch(field -> Reviews.cover(field, kind));
    }

    /** Whether the field is replicated, and suppresses that kind of finding. A field of an entity does so through its class. */
    boolean isReviewed(Field field, Deterministic.Kind kind) {
        return (contains(field) && Reviews.cover(field, kind))
                || Reviews.cover(field.getDeclaringClass(), kind)
                || isReviewed(Type.getInternalName(field.getDeclaringClass()), kind);
    }

    /** Unrelated fields share small numbers, constants and empty collections. */
    private static boolean hasIdentity(Object value) {
        return AtomicHolder.of(value.getClass()) != null
                || (!BeanUtils.isSimpleValueType(value.getClass()) && !HeldObjects.isShared(value));
    }

    private void addParameters(Method method, Class<?> bean, Set<Class<?>> found) {
        for (int i = 0; i < method.getParameterCount(); i++) {
            addClasses(ResolvableType.forMethodParameter(method, i, bean), bean, found, users);
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private void addClasses(ResolvableType root, Class<?> bean, Set<Class<?>> found, Map<Class<?>, Class<?>> beans) {
        Set<java.lang.reflect.Type> expanded = new HashSet<>();
        Set<ResolvableType> inherited = Collections.newSetFromMap(new IdentityHashMap<>());
        Deque<ResolvableType> pending = new ArrayDeque<>(List.of(root));
        for (ResolvableType type = pending.poll(); type != null; type = pending.poll()) {
            Class<?> raw = type.toClass();
            if (expanded.add(type.getType())) {
                pending.addAll(type.isArray() ? List.of(type.getComponentType()) : List.of(type.getGenerics()));
            }
            // Only a declaration stands for the subclasses of an abstract type. A superclass does not.
            if (found != inQueries
                    && Modifier.isAbstract(raw.getModifiers())
                    && !raw.isSealed()
                    && !inherited.contains(type)) {
                Subclasses.below(raw)
                        .filter(each -> code.contains(each) && !found.contains(each))
                        .map(ResolvableType::forClass)
                        .forEach(pending::add);
            }
            if (code.contains(raw) && found.add(raw)) {
                beans.putIfAbsent(raw, bean);
                inherited.add(type.getSuperType());
                pending.add(type.getSuperType());
                Stream.of(raw.getDeclaredFields())
                        .filter(StateFields::isData)
                        .map(ResolvableType::forField)
                        .forEach(pending::add);
                Stream.ofNullable(raw.getPermittedSubclasses())
                        .flatMap(Stream::of)
                        .map(ResolvableType::forClass)
                        .forEach(pending::add);
            }
        }
    }

    /** The fields that a snapshot stores, of beans and of the objects in them, each with the first bean that has it. */
    Map<Field, Class<?>> storedFields() {
        return stored;
    }

    /** For each class of a value, the first bean that has it. */
    Map<Class<?>, Class<?>> users() {
        return users;
    }

    /** Whether the state, an argument or the result of a command has objects of the class. */
    boolean isValue(Class<?> type) {
        return users.containsKey(type) || resultUsers.containsKey(type);
    }

    /** The bean of a command or query, or the first bean that has the value whose method it is. */
    Class<?> beanOf(Signature entry) {
        return entry.virtual()
                ? entry.owner()
                : users.getOrDefault(entry.owner(), resultUsers.getOrDefault(entry.owner(), entry.owner()));
    }

    /** The annotation counts also in a bean that was refused, so that its mistake is reported once. */
    boolean contains(Field field) {
        return fields.contains(field) || field.isAnnotationPresent(ReplicatedState.class);
    }

    /** Whether a replicated field holds this very object. */
    boolean holds(Object object) {
        return objects.contains(object);
    }

    /** The values of the fields with {@code @ReplicatedState}. */
    MultiValueMap<Field, Object> marked() {
        return marked;
    }

    boolean isOfABean(Field field) {
        return beanClasses.contains(Type.getInternalName(field.getDeclaringClass()));
    }

    boolean isOfABeanOrValue(Code method) {
        return isOfABean(method)
                || users.keySet().stream().map(Type::getInternalName).anyMatch(method.owner().name::equals);
    }

    /** Takes the internal name of a class. */
    boolean isOfABean(String owner) {
        return beanClasses.contains(owner);
    }

    boolean isOfABean(Code method) {
        return beanClasses.contains(method.owner().name);
    }

    /** Whether the field's bean serializes itself, and so may include it. */
    boolean isStreamed(Field field) {
        return isStreamed(field.getDeclaringClass());
    }

    boolean isStreamed(Class<?> bean) {
        return streamedClasses.contains(bean);
    }

    /** Whether the field is replicated itself, or belongs to an object of the state. */
    boolean isStored(Field field) {
        return contains(field) || inState.contains(field.getDeclaringClass());
    }

    /** Whether the state has objects of the class, and queries neither receive nor clone any. */
    boolean isOnlyInState(Class<?> type) {
        return inState.contains(type) && !inQueries.contains(type) && !Cloneable.class.isAssignableFrom(type);
    }

    /** The methods of the state's classes that collections and string concatenation call for a query. */
    Stream<Method> implicitMethods() {
        return inState.stream()
                .filter(type -> !type.isEnum())
                .flatMap(type -> Stream.of(type.getDeclaredMethods()))
                .filter(method -> IMPLICIT.contains(method.getName()));
    }

    /** Whether arguments of commands or stored maps have objects of the class. */
    boolean isInTrees(Class<?> type) {
        return inCommands.contains(type) || inRows.contains(type);
    }

    boolean isImplicit(Class<?> owner, String method) {
        return inState.contains(owner) && IMPLICIT.contains(method);
    }

    /** The classes in the state and in the arguments of commands. */
    Stream<Class<?>> valueClasses() {
        return Stream.concat(inState.stream(), inCommands.stream());
    }

    /** The classes that a member loads when it reads its state, a command or a result. */
    Stream<Class<?>> loadedClasses() {
        return Stream.concat(valueClasses(), inResults.stream()).distinct();
    }

    /** The value classes whose constructors deserialization runs. */
    Stream<Class<?>> constructedClasses() {
        return valueClasses()
                .filter(type -> !type.isEnum() && (type.isRecord() || inCommands.contains(type)))
                .distinct();
    }
}
