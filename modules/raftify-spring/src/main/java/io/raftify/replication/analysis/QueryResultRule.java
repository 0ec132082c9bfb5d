package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.replication.bytecode.Classes;
import io.raftify.replication.bytecode.Walk;
import io.raftify.replication.types.ClassModel;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Enumeration;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.Spliterator;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.springframework.core.ResolvableType;

/** Finds a query whose result cannot be copied, because it is an iterator or a function. Its caller could reach the state through it. */
@NullMarked
record QueryResultRule(Reach commands, Reach queries) {

    private static final List<Class<?>> CURSORS = List.of(Iterator.class, Enumeration.class, Spliterator.class);

    List<Finding> check() {
        List<Finding> found = new ArrayList<>();
        for (Application.Bean bean : commands.application().replicatedBeans()) {
            for (Method query : bean.queries()) {
                ResolvableType result = ResolvableType.forMethodReturnType(query, bean.type());
                Stream.concat(uncopiedIn(result), Stream.of(result.toClass()).filter(declared -> returnsLambda(query)))
                        .findFirst()
                        .filter(type -> !isOnlyCalledByCommands(bean.type(), query))
                        .ifPresent(type -> new BeanMethod(bean.type(), query)
                                .place(bean.type(), Cause.UNCOPIED_RESULT.kind(), commands.files())
                                .ifPresent(place -> found.add(
                                        new Finding(place, Cause.UNCOPIED_RESULT.problem(type.getSimpleName())))));
            }
        }
        return found;
    }

    /** Any interface with one method can be a function, such as {@code Iterable}. */
    private boolean returnsLambda(Method query) {
        return query.getReturnType().isInterface()
                && !query.getReturnType().getPackageName().equals("org.reactivestreams")
                && commands.files()
                        .code(query)
                        .flatMap(Code::results)
                        .flatMap(commands::sources)
                        .anyMatch(result -> result instanceof Call lambda
                                && lambda.isLater()
                                && !lambda.owner().startsWith("java/lang/invoke/"));
    }

    /** Searches the type itself, its elements, and its fields. */
    private Stream<Class<?>> uncopiedIn(ResolvableType result) {
        Set<Type> seen = new HashSet<>();
        return Walk.stream(Stream.of(result), type -> seen.add(type.getType()) ? partsOf(type) : Stream.empty())
                .<Class<?>>map(ResolvableType::toClass)
                .filter(this::isUncopied);
    }

    private Stream<ResolvableType> partsOf(ResolvableType type) {
        Class<?> raw = type.toClass();
        if (raw == Class.class) {
            return Stream.empty();
        }
        Stream<ResolvableType> elements =
                type.isArray() ? Stream.of(type.getComponentType()) : Stream.of(type.getGenerics());
        return Stream.concat(elements, fieldsOf(raw).map(field -> ResolvableType.forField(field, raw)));
    }

    /** The fields that a copy has. Constants and beans are shared, and a class's comparator only sorts what it is given. */
    private Stream<Field> fieldsOf(Class<?> type) {
        if (type.isEnum() || commands.application().beanClasses().contains(type)) {
            return Stream.empty();
        }
        return Classes.withSupertypes(type)
                .filter(level -> level.isRecord() || commands.applicationCode().isNearABean(level))
                .flatMap(level -> Stream.of(level.getDeclaredFields()))
                .filter(field -> !Modifier.isStatic(field.getModifiers()) && !field.isSynthetic())
                .filter(field -> ClassModel.isState(field) && (type.isRecord() || field.getType() != Comparator.class));
    }

    /** The state cannot hold a lambda, so the objects of an interface that it has are data. */
    private boolean isUncopied(Class<?> type) {
        if (CURSORS.stream().anyMatch(cursor -> cursor.isAssignableFrom(type))) {
            return true;
        }
        return type.isInterface()
                && !commands.state().isValue(type)
                && !type.getPackageName().equals("org.reactivestreams")
                && (type.isAnnotationPresent(FunctionalInterface.class)
                        || type.getPackageName().equals("kotlin.jvm.functions"));
    }

    /** Whether a command calls the query, and the beans call it nowhere outside commands and queries. */
    private boolean isOnlyCalledByCommands(Class<?> bean, Method query) {
        return commands.files().code(query).anyMatch(commands::runs)
                && new BeanCode(commands)
                        .callersOf(bean, Classes.signature(query))
                        .allMatch(caller ->
                                caller.is(Opcodes.ACC_BRIDGE) || commands.runs(caller) || queries.runs(caller));
    }
}
