package io.raftify.replication.scan;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.annotation.ReplicatedTimer;
import io.raftify.replication.ReplicatedBeanException;
import io.raftify.replication.StoredIndex;
import io.raftify.replication.StoredMap;
import io.raftify.replication.bytecode.ApplicationCode;
import io.raftify.replication.model.CheckedBean;
import io.raftify.replication.support.Declarations;
import java.lang.annotation.Annotation;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.aop.support.AopUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;

/**
 * What a class declares to be replicated, found by looking at every member of the class and of what it inherits, since
 * a proxy never sees a private, static or final method and would leave it local without a word.
 *
 * @param commands the class's own methods and how their commands are declared
 * @param queries the class's own methods and what they declare
 */
public record BeanScan(
        Map<Method, ReplicatedCommand> commands, Map<Method, ReplicatedQuery> queries, List<Field> state) {

    static BeanScan none() {
        return new BeanScan(Map.of(), Map.of(), List.of());
    }

    /** Whether there is nothing replicated in the class. */
    boolean isEmpty() {
        return commands.isEmpty() && queries.isEmpty() && state.isEmpty();
    }

    /** The class's own methods that are commands or queries. */
    Set<Method> methods() {
        Set<Method> methods = new LinkedHashSet<>(commands.keySet());
        methods.addAll(queries.keySet());
        return methods;
    }

    /**
     * Looks at a bean's class.
     *
     * @throws ReplicatedBeanException if a member is marked that cannot be replicated
     */
    static BeanScan of(CheckedBean bean) {
        if (!isCandidate(bean.type())) {
            return none();
        }
        Map<Method, List<Mark>> marks = new LinkedHashMap<>();
        List<Field> state = new ArrayList<>();
        for (Class<?> level : Declarations.levels(bean.type())) {
            requireReadable(bean, level);
            KotlinCheck.checkDeclarations(bean, level);
            for (Method declared : Declarations.methods(level)) {
                for (Annotation meaning : meanings(declared)) {
                    Method method = ownMethod(bean, declared);
                    marks.computeIfAbsent(method, first -> new ArrayList<>()).add(new Mark(declared, meaning));
                }
            }
            for (Field field : Declarations.fields(level)) {
                if (field.getType() == StoredIndex.class) {
                    checkIndex(bean, field);
                } else if (field.isAnnotationPresent(ReplicatedState.class)) {
                    state.add(field);
                } else if (field.getType() == StoredMap.class) {
                    throw bean.refused(
                            null,
                            "The StoredMap '" + field.getName()
                                    + "' is not marked @ReplicatedState, so a restart would lose its entries.",
                            "Add the annotation, and mark the methods that change it @ReplicatedCommand.");
                }
            }
        }
        Map<Method, ReplicatedCommand> commands = new LinkedHashMap<>();
        Map<Method, ReplicatedQuery> queries = new LinkedHashMap<>();
        marks.forEach((method, found) -> {
            Annotation meaning = oneMeaning(bean, method, found);
            if (meaning instanceof ReplicatedCommand command) {
                commands.put(method, command);
            } else if (meaning instanceof ReplicatedQuery query) {
                queries.put(method, query);
            }
        });
        return new BeanScan(commands, queries, state);
    }

    private static void checkIndex(CheckedBean bean, Field field) {
        String index = "The StoredIndex '" + field.getName() + "'";
        if (Modifier.isStatic(field.getModifiers())) {
            throw bean.refused(
                    null,
                    index + " is static, but it belongs to the map of one bean.",
                    "Make it an instance field, declared after its map.");
        }
        if (field.isAnnotationPresent(ReplicatedState.class)) {
            throw bean.refused(
                    null,
                    index + " is marked @ReplicatedState, but each member derives it from its map.",
                    "Remove the annotation from the index, and keep it on the map.");
        }
    }

    /** The class's own methods that are commands or queries, wherever they are marked. Whether they may be is not asked. */
    public static Set<Method> marked(Class<?> beanClass) {
        Set<Method> marked = new HashSet<>();
        if (isCandidate(beanClass)) {
            for (Class<?> level : Declarations.levels(beanClass)) {
                for (Method declared : Declarations.methods(level)) {
                    if (!meanings(declared).isEmpty()) {
                        marked.add(Declarations.own(declared, beanClass));
                    }
                }
            }
        }
        return marked;
    }

    /** Whether the class has commands, queries or replicated fields. Unlike {@link #of}, it rejects nothing. */
    static boolean isAnnotated(Class<?> beanClass) {
        return !marked(beanClass).isEmpty()
                || (isCandidate(beanClass)
                        && Declarations.levels(beanClass).stream()
                                .flatMap(level -> Stream.of(Declarations.fields(level)))
                                .anyMatch(field -> field.isAnnotationPresent(ReplicatedState.class)));
    }

    /** {@link Declarations} lists no members of a class that refers to a missing one, which would hide their annotations. */
    private static void requireReadable(CheckedBean bean, Class<?> level) {
        try {
            Method[] unusedMethods = level.getDeclaredMethods();
            Field[] unusedFields = level.getDeclaredFields();
        } catch (NoClassDefFoundError | TypeNotPresentException missing) {
            if (ApplicationCode.hasRaftifyAnnotations(level)) {
                throw bean.refused(
                        null,
                        "The annotations in " + level.getName()
                                + " cannot be read, because it refers to a class that is missing: "
                                + missing.getMessage() + ".",
                        "Add the dependency that has this class, or move the members that use it to another class.");
            }
        }
    }

    private static boolean isCandidate(Class<?> beanClass) {
        return AnnotationUtils.isCandidateClass(beanClass, Set.of(ReplicatedCommand.class))
                && !ImportedBean.class.isAssignableFrom(beanClass);
    }

    /** What stands on the method itself, also within an annotation of the application. */
    private static List<Annotation> meanings(Method declared) {
        if (declared.getAnnotations().length == 0) {
            return List.of();
        }
        MergedAnnotations annotations = MergedAnnotations.from(declared);
        return Stream.concat(annotations.stream(ReplicatedCommand.class), annotations.stream(ReplicatedQuery.class))
                .<Annotation>map(BeanScan::synthesize)
                .distinct()
                .toList();
    }

    /** A timer is a command with the timer's attributes. */
    private static Annotation synthesize(MergedAnnotation<?> found) {
        MergedAnnotation<?> root = found.getRoot();
        return root.getType() == ReplicatedTimer.class
                ? MergedAnnotation.of(ReplicatedCommand.class, root.asMap()).synthesize()
                : found.synthesize();
    }

    private static Method ownMethod(CheckedBean bean, Method declared) {
        int modifiers = declared.getModifiers();
        if (Modifier.isPrivate(modifiers)) {
            throw bean.refused(
                    declared,
                    "The method is private, so its calls cannot be intercepted and would not be replicated.",
                    "Make it public, protected or package-private, and call it from another bean.");
        }
        if (Modifier.isStatic(modifiers)) {
            throw bean.refused(
                    declared,
                    "The method is static, so its calls cannot be intercepted and would not be replicated.",
                    "Make it an instance method.");
        }
        Method own = Declarations.own(declared, bean.type());
        if (Modifier.isFinal(own.getModifiers())) {
            throw bean.refused(
                    own,
                    "The method is final, so its calls cannot be intercepted and would not be replicated.",
                    KotlinCheck.fixForFinal(own, "Remove 'final' from the method."));
        }
        if (AopUtils.isEqualsMethod(own) || AopUtils.isHashCodeMethod(own)) {
            throw bean.refused(
                    own,
                    "A proxy answers " + own.getName() + " itself, so its calls would not be replicated.",
                    "Give the method another name.");
        }
        if (isHiddenFrom(bean.type(), own)) {
            throw bean.refused(
                    own,
                    "The method of " + own.getDeclaringClass().getName() + " is only seen in its own package, and the"
                            + " bean's class is in another package, so its calls cannot be intercepted and would not be replicated.",
                    "Make it public or protected.");
        }
        return own;
    }

    /** A proxy is a subclass beside the bean's class and overrides what that one could. */
    private static boolean isHiddenFrom(Class<?> beanClass, Method own) {
        Class<?> declaring = own.getDeclaringClass();
        boolean packagePrivate = (own.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) == 0;
        return packagePrivate
                && !(declaring.getPackageName().equals(beanClass.getPackageName())
                        && declaring.getClassLoader() == beanClass.getClassLoader());
    }

    /**
     * What the nearest class says holds, also where a superclass says something else; callers through an interface must
     * not be told something else, and nobody that a query is a command.
     */
    private static Annotation oneMeaning(CheckedBean bean, Method method, List<Mark> found) {
        Mark nearest = found.get(0);
        for (Mark other : found) {
            if (nearest.meaning().annotationType() != other.meaning().annotationType()) {
                throw bean.refused(
                        method,
                        "The method is both a command and a query" + nearest.beside(other) + ".",
                        "Keep @ReplicatedCommand if it changes the state, @ReplicatedQuery if it only reads it.");
            }
            boolean overridden = !other.in().isInterface() && other.in() != nearest.in();
            if (!overridden && !nearest.meaning().equals(other.meaning())) {
                throw bean.refused(
                        method,
                        "The method is declared in two ways" + nearest.beside(other) + ": " + nearest.meaning()
                                + " and " + other.meaning() + ".",
                        "Keep one of the two, or make them equal. An interface of several replicated beans cannot name"
                                + " their commands; leave the annotation to the classes.");
            }
        }
        if (nearest.meaning() instanceof ReplicatedCommand command) {
            checkNameAndVersion(bean, method, command);
        }
        return nearest.meaning();
    }

    private static void checkNameAndVersion(CheckedBean bean, Method method, ReplicatedCommand command) {
        if (command.value().isBlank()) {
            throw bean.refused(
                    method,
                    "The command has no name.",
                    "Name it, for example @ReplicatedCommand(\"" + bean.name() + "." + method.getName()
                            + "\"); the log stores that name, so never change it.");
        }
        if (command.version() < 1) {
            throw bean.refused(
                    method,
                    "The command '" + command.value() + "' has version " + command.version() + ".",
                    "Count from 1, and give a changed command the next number.");
        }
    }

    /** One annotation and where it stands. */
    private record Mark(Method where, Annotation meaning) {

        Class<?> in() {
            return where.getDeclaringClass();
        }

        String beside(Mark other) {
            return in() == other.in()
                    ? ""
                    : ", in " + in().getName() + " and in " + other.in().getName();
        }
    }
}
