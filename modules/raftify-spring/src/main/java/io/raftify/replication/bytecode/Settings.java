package io.raftify.replication.bytecode;

import io.raftify.annotation.Deterministic;
import io.raftify.asm.Opcodes;
import io.raftify.asm.Type;
import io.raftify.asm.tree.FieldInsnNode;
import io.raftify.asm.tree.VarInsnNode;
import io.raftify.asm.tree.analysis.SourceValue;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.util.ReflectionUtils;

/** Finds the values that come from the properties of this member, also after a constructor or a {@code @Bean} method has copied them. */
@NullMarked
final class Settings {

    private static final String VALUE = "org.springframework.beans.factory.annotation.Value";
    private static final String VALUE_DESCRIPTOR = "L" + VALUE.replace('.', '/') + ";";
    private static final String PROPERTIES = "org.springframework.boot.context.properties.ConfigurationProperties";
    private static final Pattern READS_PROPERTY =
            Pattern.compile("org/springframework/core/env/\\w+ get|java/lang/System (getenv|getPropert)");

    private final Reach reach;
    private final Set<Class<?>> bound = new HashSet<>();
    private final Map<Code, Class<?>> factories = new HashMap<>();

    /** The calls in {@code @Bean} methods, by their keys. */
    private final Map<String, List<Call>> wiring = new HashMap<>();

    Settings(Reach reach, Application application, ApplicationCode code) {
        this.reach = reach;
        for (Method factory : application.factoryMethods()) {
            if (!code.contains(factory.getDeclaringClass())) {
                continue;
            }
            if (MergedAnnotations.from(factory).isPresent(PROPERTIES)) {
                bound.add(factory.getReturnType());
            }
            reach.code(factory).forEach(method -> {
                factories.put(method, factory.getDeclaringClass());
                method.calls()
                        .forEach(call -> wiring.computeIfAbsent(call.key(), none -> new ArrayList<>())
                                .add(call));
            });
        }
    }

    /** The {@code @Bean} method of that name, or without a name those that set up the holder of the field. */
    Stream<Code> suppliersOf(Field field, @Nullable String name) {
        String holder = Type.getInternalName(field.getDeclaringClass());
        return factories.keySet().stream()
                .filter(method -> name != null
                        ? method.name().equals(name)
                        : method.calls().anyMatch(call -> call.owner().equals(holder)));
    }

    /** Whether Spring itself supplies the value of the field. */
    boolean isProperty(Field field) {
        return isInjected(field)
                || reach.assignments(field).stream()
                        .flatMap(assignment -> reach.sources(assignment.operand(0)))
                        .anyMatch(Settings::isValueArgument);
    }

    /** Whether Spring supplies a field, or a parameter of a constructor, of the class. */
    boolean receivesProperty(Class<?> type) {
        return Stream.of(type.getDeclaredFields()).anyMatch(this::isProperty)
                || Stream.of(type.getDeclaredConstructors())
                        .flatMap(constructor -> Stream.of(constructor.getParameters()))
                        .anyMatch(parameter -> MergedAnnotations.from(parameter).isPresent(VALUE));
    }

    /** The method that passed a property on to the field before any command ran. */
    Optional<Code> copierOf(Field field) {
        return copierOf(initialValues(field), field.getDeclaringClass());
    }

    /** The {@code @Bean} method in which the lambda captured a property. */
    Optional<Code> copierOf(Call lambda) {
        Class<?> configuration = factories.get(lambda.code());
        return configuration != null ? copierOf(lambda.arguments().stream(), configuration) : Optional.empty();
    }

    private Optional<Code> copierOf(Stream<SourceValue> values, Class<?> user) {
        return origin(values, false, site -> readsProperty(site, factories.getOrDefault(site.code(), user)));
    }

    /** Whether a property was passed on to the field, also by a {@code @Deterministic} method. */
    boolean isCopy(Field field) {
        return origin(
                        initialValues(field),
                        true,
                        site -> readsProperty(site, factories.getOrDefault(site.code(), field.getDeclaringClass())))
                .isPresent();
    }

    boolean isFromClockOrChance(Field field) {
        return origin(
                        initialValues(field),
                        true,
                        site -> site instanceof Call call
                                && Stream.of(Cause.CLOCK, Cause.RANDOM, Cause.UUID)
                                        .anyMatch(cause -> cause.has(call.key())))
                .isPresent();
    }

    /** Whether the code that sets up the field creates a hash table. A copy of {@code Map.of} has another order in every JVM. */
    boolean mayHaveHashOrder(Field field) {
        return Walk.<Code>from(
                        Stream.concat(reach.assignments(field).stream().map(Site::code), suppliersOf(field, null))
                                .toList(),
                        reach::helpersOf)
                .stream()
                .flatMap(method -> method.sites().stream())
                .anyMatch(site -> HashOrder.madeBy(site).findAny().isPresent());
    }

    private Stream<SourceValue> initialValues(Field field) {
        return reach.assignments(field).stream().filter(reach::isOutside).map(assignment -> assignment.operand(0));
    }

    /** The method of the first wanted instruction that the values are computed from. */
    private Optional<Code> origin(Stream<SourceValue> values, boolean reviewedToo, Predicate<Site> wanted) {
        Predicate<Site> counts = site -> reviewedToo || !site.code().isReviewed(Deterministic.Kind.ENVIRONMENT);
        return Walk.<Site>from(
                        values.flatMap(reach::sources).filter(counts).toList(),
                        site -> inputsOf(site).flatMap(reach::sources).filter(counts))
                .stream()
                .filter(wanted)
                .map(Site::code)
                .findFirst();
    }

    private Stream<SourceValue> inputsOf(Site site) {
        Code method = site.code();
        int opcode = site.opcode();
        if (site.instruction() instanceof VarInsnNode argument) {
            return method.isStatic() || argument.var > 0
                    ? wiring.getOrDefault(method.owner().name + " " + method.signature(), List.of()).stream()
                            .map(call -> call.arguments().get(argument.var))
                    : Stream.empty();
        } else if (site instanceof Call call) {
            return call.arguments().stream();
        } else if (opcode == Opcodes.NEW) {
            return method.calls()
                    .filter(call -> call.name().equals("<init>")
                            && call.receiver().insns.contains(site.instruction()))
                    .flatMap(call -> call.passed().stream());
        } else if (opcode >= Opcodes.IADD && opcode <= Opcodes.DREM) {
            return Stream.of(site.operand(0), site.operand(1));
        }
        return opcode >= Opcodes.I2L && opcode <= Opcodes.I2S ? Stream.of(site.operand(0)) : Stream.empty();
    }

    private boolean readsProperty(Site site, Class<?> user) {
        try {
            if (site.instruction() instanceof FieldInsnNode read) {
                Field field = ReflectionUtils.findField(CallGraph.load(user, read.owner), read.name);
                return field != null && isInjected(field);
            }
            return site instanceof Call call
                    ? call.is(READS_PROPERTY) || (call.isVirtual() && isBound(CallGraph.load(user, call.owner())))
                    : isValueArgument(site);
        } catch (UnknownReachException neverRan) {
            return false;
        }
    }

    private boolean isInjected(Field field) {
        return MergedAnnotations.from(field).isPresent(VALUE)
                || (!Modifier.isStatic(field.getModifiers()) && isBound(field.getDeclaringClass()));
    }

    private boolean isBound(Class<?> type) {
        return bound.contains(type) || MergedAnnotations.from(type).isPresent(PROPERTIES);
    }

    private static boolean isValueArgument(Site site) {
        return site.instruction() instanceof VarInsnNode argument
                && site.code().isArgumentAnnotated(argument.var, VALUE_DESCRIPTOR);
    }
}
