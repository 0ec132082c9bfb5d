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
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.springframework.core.ResolvableType;

/** Finds the unreplicated fields whose content changes no outcome: a counter for a gauge, and the cache of a pure function. */
@NullMarked
final class HarmlessWrites {

    static final Pattern COUNTS = Pattern.compile(
            "java/util/concurrent/atomic/\\w+ (add|increment|decrement|getAnd(Add|Increment|Decrement))");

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

    /** Whether the field has an atomic counter, or a map of them, that commands and queries only count with. */
    private boolean isCounter(Field field) {
        return (field.getType().getPackageName().equals("java.util.concurrent.atomic")
                        || Map.class.isAssignableFrom(field.getType()))
                && !isOfAValue(field)
                && Stream.of(commands, queries)
                        .allMatch(reach -> usesOf(field, reach).allMatch(use -> onlyCounts(reach, use)));
    }

    /** An object that is stored or returned shows its counter without an instruction that reads it. */
    private boolean isOfAValue(Field field) {
        Class<?> owner = field.getDeclaringClass();
        return !Modifier.isStatic(field.getModifiers())
                && !commands.application().beanTypes().contains(owner)
                && (commands.state().isValue(owner) || queries.objects().hasObjectsOf(owner));
    }

    private static boolean onlyCounts(Reach reach, Site access) {
        return !access.isAssignment()
                && Use.withCallers(reach, access, call -> createsCounter(reach, call))
                        .allMatch(use -> use.isCallOn(call -> call.is(COUNTS) && isIgnored(reach, call)));
    }

    private static boolean isIgnored(Reach reach, Call call) {
        return Use.withCallers(reach, call, none -> false).findAny().isEmpty();
    }

    /** Members run the function at different times, so it must have no effect. */
    private static boolean createsCounter(Reach reach, Call call) {
        return call.name().equals("computeIfAbsent")
                && !call.isLater()
                && pureFunctionOf(reach, call)
                        .filter(function -> resultOf(function).startsWith("java/util/concurrent/atomic/"))
                        .isPresent();
    }

    /** Two functions could give one key different values, so that the first call would decide. */
    private boolean isCache(Field field) {
        if (!Modifier.isStatic(field.getModifiers()) || !Map.class.isAssignableFrom(field.getType())) {
            return false;
        }
        Set<String> functions = new HashSet<>();
        return Stream.of(commands, queries)
                        .flatMap(reach -> usesOf(field, reach))
                        .allMatch(use -> onlyComputes(use, functions))
                && functions.size() == 1;
    }

    /** The instructions that use the field, or another one with the same object. */
    private Stream<Site> usesOf(Field field, Reach reach) {
        List<Object> values = commands.objects().valuesOf(field);
        return reach.sites().filter(site -> {
            Field used = reach.field(site);
            return used != null && (used.equals(field) || holdsAny(reach, used, values));
        });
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
        Optional<Call> function = pureFunctionOf(commands, lookup);
        function.map(Call::key).ifPresent(functions::add);
        return function.filter(this::returnsImmutableValue).isPresent();
    }

    /** The lambda that is passed to {@code computeIfAbsent}, if it captures nothing and uses no field. */
    private static Optional<Call> pureFunctionOf(Reach reach, Call lookup) {
        List<Site> sources = reach.sources(lookup.passed().get(1)).toList();
        if (sources.size() != 1 || !(sources.get(0) instanceof Call function) || !Callbacks.isLambda(function)) {
            return Optional.empty();
        }
        boolean captures = Type.getArgumentCount(((InvokeDynamicInsnNode) function.instruction()).desc) > 0;
        return captures || usesFields(reach, function) ? Optional.empty() : Optional.of(function);
    }

    /** The internal name of the class that the lambda returns. */
    private static String resultOf(Call function) {
        Type implemented = (Type) ((InvokeDynamicInsnNode) function.instruction()).bsmArgs[2];
        return implemented.getReturnType().getInternalName();
    }

    private boolean returnsImmutableValue(Call function) {
        return commands.load(function.code(), resultOf(function))
                .filter(type -> IMMUTABLE_TOOLS.contains(type)
                        || ValueType.of(ResolvableType.forClass(type)).isImmutable())
                .isPresent();
    }

    /** A constructor may fill its own object. */
    private static boolean usesFields(Reach reach, Call function) {
        return Walk.<Code>stream(reach.targets(function).stream(), method -> calledBy(reach, method))
                .flatMap(method -> method.sites().stream())
                .anyMatch(site -> site.opcode() == Opcodes.GETFIELD
                        || reach.fields(Stream.of(site)).anyMatch(field -> !isConstantOrOwn(site, field)));
    }

    private static Stream<Code> calledBy(Reach reach, Code method) {
        return method.calls().flatMap(call -> reach.targets(call).stream());
    }

    private static boolean isConstantOrOwn(Site access, Field field) {
        return field.isEnumConstant() || (access.isAssignment() && WriteRule.isNoChange(access, field));
    }
}
