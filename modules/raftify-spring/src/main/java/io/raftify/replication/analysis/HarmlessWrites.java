package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.asm.Type;
import io.raftify.asm.tree.InvokeDynamicInsnNode;
import io.raftify.replication.bytecode.Walk;
import io.raftify.replication.types.ValueType;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.time.format.DateTimeFormatter;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.springframework.core.ResolvableType;

/** Finds the unreplicated fields whose content changes no outcome: a counter for a gauge, and the cache of a pure function. */
@NullMarked
final class HarmlessWrites {

    private static final Set<Class<?>> IMMUTABLE_TOOLS = Set.of(Pattern.class, DateTimeFormatter.class);

    private final Reach commands;
    private final Reach queries;
    private final Map<Field, Boolean> harmless = new HashMap<>();

    HarmlessWrites(Reach commands, Reach queries) {
        this.commands = commands;
        this.queries = queries;
    }

    /** Whether commands may change the object in the field. */
    boolean allows(Field field) {
        return harmless.computeIfAbsent(field, unused -> isCounter(field) || isCache(field));
    }

    private boolean isCounter(Field field) {
        return field.getType().getPackageName().equals("java.util.concurrent.atomic")
                && usesOf(field).allMatch(Counters::onlyCounts);
    }

    /** Two functions could give one key different values, so that the first call would decide. */
    private boolean isCache(Field field) {
        if (!Modifier.isStatic(field.getModifiers()) || !Map.class.isAssignableFrom(field.getType())) {
            return false;
        }
        Set<String> functions = new HashSet<>();
        return usesOf(field).allMatch(use -> onlyComputes(use, functions)) && functions.size() == 1;
    }

    /** The instructions of commands and queries that use the field, or another one with the same object. */
    private Stream<Site> usesOf(Field field) {
        List<Object> values = commands.objects().valuesOf(field);
        return Stream.of(commands, queries)
                .flatMap(reach -> reach.sites().filter(site -> {
                    Field used = reach.field(site);
                    return used != null && (used.equals(field) || holdsAny(reach, used, values));
                }));
    }

    @SuppressWarnings("ReferenceEquality")
    private static boolean holdsAny(Reach reach, Field field, List<Object> values) {
        return !field.getType().isPrimitive()
                && reach.objects().valuesOf(field).stream()
                        .anyMatch(held -> values.stream().anyMatch(value -> value == held));
    }

    /** @param functions receives the functions that fill the cache */
    private boolean onlyComputes(Site read, Set<String> functions) {
        return !read.isAssignment()
                && read.code()
                        .acceptsAllUses(
                                read.instruction()::equals,
                                (user, operand) -> operand == 0
                                        && user instanceof Call call
                                        && call.name().equals("computeIfAbsent")
                                        && !call.isLater()
                                        && passesPureFunction(call, functions));
    }

    private boolean passesPureFunction(Call lookup, Set<String> functions) {
        List<Site> sources = commands.sources(lookup.passed().get(1)).toList();
        if (sources.size() != 1 || !(sources.get(0) instanceof Call function) || !Callbacks.isLambda(function)) {
            return false;
        }
        functions.add(function.key());
        boolean captures = Type.getArgumentCount(((InvokeDynamicInsnNode) function.instruction()).desc) > 0;
        return !captures && returnsImmutableValue(function) && !usesFields(function);
    }

    private boolean returnsImmutableValue(Call function) {
        Type implemented = (Type) ((InvokeDynamicInsnNode) function.instruction()).bsmArgs[2];
        return commands.load(function.code(), implemented.getReturnType().getInternalName())
                .filter(type -> IMMUTABLE_TOOLS.contains(type)
                        || ValueType.of(ResolvableType.forClass(type)).isImmutable())
                .isPresent();
    }

    /** A constructor may fill its own object. */
    private boolean usesFields(Call function) {
        return Walk.<Code>stream(commands.targets(function).stream(), this::calledBy)
                .flatMap(method -> method.sites().stream())
                .anyMatch(site -> site.opcode() == Opcodes.GETFIELD
                        || commands.fields(Stream.of(site)).anyMatch(field -> !isConstantOrOwn(site, field)));
    }

    private Stream<Code> calledBy(Code method) {
        return method.calls().flatMap(call -> commands.targets(call).stream());
    }

    private static boolean isConstantOrOwn(Site access, Field field) {
        return field.isEnumConstant() || (access.isAssignment() && WriteRule.isNoChange(access, field));
    }
}
