package io.raftify.replication.analysis;

import io.raftify.annotation.Deterministic;
import io.raftify.asm.Opcodes;
import io.raftify.asm.Type;
import io.raftify.asm.tree.FieldInsnNode;
import io.raftify.asm.tree.VarInsnNode;
import io.raftify.asm.tree.analysis.SourceValue;
import io.raftify.replication.bytecode.Classes;
import io.raftify.replication.bytecode.NondeterministicCalls;
import io.raftify.replication.bytecode.UnknownReachException;
import io.raftify.replication.bytecode.Walk;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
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
import org.springframework.beans.factory.annotation.Value;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.util.LinkedMultiValueMap;
import org.springframework.util.MultiValueMap;
import org.springframework.util.ReflectionUtils;

/** Finds the values that come from the properties of this member, also after a constructor or a {@code @Bean} method has copied them. */
@NullMarked
final class Settings {

    private static final String VALUE_DESCRIPTOR = Type.getDescriptor(Value.class);
    private static final String PROPERTIES = "org.springframework.boot.context.properties.ConfigurationProperties";
    private static final Pattern READS_PROPERTY =
            Pattern.compile("org/springframework/core/env/\\w+ get|java/lang/System (getenv|getPropert)");

    private final Reach reach;
    private final Set<Class<?>> bound = new HashSet<>();
    private final Map<Code, Class<?>> factories = new HashMap<>();

    /** The calls in {@code @Bean} methods, by their keys. */
    private final MultiValueMap<String, Call> wiring = new LinkedMultiValueMap<>();

    Settings(Reach reach) {
        this.reach = reach;
        for (Method factory : reach.application().factoryMethods()) {
            if (!reach.applicationCode().contains(factory.getDeclaringClass())) {
                continue;
            }
            if (MergedAnnotations.from(factory).isPresent(PROPERTIES)) {
                bound.add(factory.getReturnType());
            }
            reach.files().code(factory).forEach(method -> {
                factories.put(method, factory.getDeclaringClass());
                method.calls().forEach(call -> wiring.add(call.key(), call));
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
        return isInjected(field) || reach.assignedValues(field).anyMatch(Settings::isValueArgument);
    }

    /** Whether Spring supplies a field, or a parameter of a constructor, of the class. */
    boolean receivesProperty(Class<?> type) {
        return Stream.of(type.getDeclaredFields()).anyMatch(this::isProperty)
                || Stream.of(type.getDeclaredConstructors())
                        .flatMap(constructor -> Stream.of(constructor.getParameters()))
                        .anyMatch(parameter -> MergedAnnotations.from(parameter).isPresent(Value.class));
    }

    /** The method that passed a property on to the field before any command ran. */
    Optional<Code> copierOf(Field field) {
        return copierOf(initialValues(field), field.getDeclaringClass());
    }

    /** The {@code @Bean} method in which the lambda captured a property. */
    Optional<Code> copierOf(Call lambda) {
        return Optional.ofNullable(factories.get(lambda.code()))
                .flatMap(owner -> copierOf(lambda.arguments().stream(), owner));
    }

    private Optional<Code> copierOf(Stream<SourceValue> values, Class<?> holder) {
        return origins(values, false)
                .filter(site -> readsProperty(site, holder))
                .map(Site::code)
                .findFirst();
    }

    /** Whether a property was passed on to the field, also by a {@code @Deterministic} method. */
    boolean isCopy(Field field) {
        return origins(initialValues(field), true).anyMatch(site -> readsProperty(site, field.getDeclaringClass()));
    }

    boolean isFromClockOrChance(Field field) {
        return origins(initialValues(field), true)
                .anyMatch(site -> site instanceof Call call && NondeterministicCalls.isClockOrChance(call.key()));
    }

    /** Whether the code that sets up the field creates a hash table. A copy of {@code Map.of} has another order in every JVM. */
    boolean mayHaveHashOrder(Field field) {
        Stream<Code> setters = reach.assignments(field).stream().map(Site::code);
        return Walk.stream(Stream.concat(setters, suppliersOf(field, null)), reach::helpersOf)
                .flatMap(method -> method.sites().stream())
                .anyMatch(site -> HashOrder.madeBy(site).findAny().isPresent());
    }

    /** The values that the field got before any command ran. */
    Stream<SourceValue> initialValues(Field field) {
        return reach.assignments(field).stream().filter(reach::isOutside).map(assignment -> assignment.operand(0));
    }

    /** The instructions and arguments that the values are computed from, the nearest first. */
    private Stream<Site> origins(Stream<SourceValue> values, boolean reviewedToo) {
        Predicate<Site> counts = site -> reviewedToo || !site.code().isReviewed(Deterministic.Kind.ENVIRONMENT);
        return Walk.stream(
                values.flatMap(reach::sources).filter(counts),
                site -> inputsOf(site).flatMap(reach::sources).filter(counts));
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
            return site.callsOnResult()
                    .filter(call -> call.name().equals("<init>"))
                    .flatMap(call -> call.passed().stream());
        }
        boolean computes =
                (opcode >= Opcodes.IADD && opcode <= Opcodes.DREM) || (opcode >= Opcodes.I2L && opcode <= Opcodes.I2S);
        return computes ? site.operands().stream() : Stream.empty();
    }

    private boolean readsProperty(Site site, Class<?> holder) {
        Class<?> user = factories.getOrDefault(site.code(), holder);
        try {
            if (site.instruction() instanceof FieldInsnNode read) {
                Field field = ReflectionUtils.findField(Classes.load(user, read.owner), read.name);
                return field != null && isInjected(field);
            }
            return site instanceof Call call
                    ? call.is(READS_PROPERTY) || (call.isVirtual() && isBound(Classes.load(user, call.owner())))
                    : isValueArgument(site);
        } catch (UnknownReachException neverRan) {
            return false;
        }
    }

    private boolean isInjected(Field field) {
        return MergedAnnotations.from(field).isPresent(Value.class)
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
