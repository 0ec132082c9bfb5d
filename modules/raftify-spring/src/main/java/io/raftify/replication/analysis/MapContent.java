package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.asm.tree.VarInsnNode;
import io.raftify.asm.tree.analysis.SourceValue;
import io.raftify.replication.analysis.CallGraph.Node;
import io.raftify.replication.bytecode.Walk;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.springframework.core.ResolvableType;

/** Decides from what listeners store in a map whether it follows the state. Counts do not, and neither do values such as templates. */
@NullMarked
final class MapContent {

    private static final int MAX_NESTING = 8;

    private static final Pattern FILLS = Pattern.compile("\\S+Map (put|putIfAbsent|computeIfAbsent)\\(");
    private static final Pattern SUM =
            Pattern.compile("java/lang/\\w+ (sum|addExact|subtractExact)|java/math/\\w+ (add|subtract)");
    private static final Pattern COUNTER =
            Pattern.compile("java\\.util\\.concurrent\\.atomic\\.(?!AtomicReference).*|io\\.micrometer\\..*");

    private final Reach reach;

    /** Everything that can lead to a use of the state, as a query does. */
    private final Set<Node> usersOfState;

    MapContent(Reach listeners) {
        this.reach = listeners;
        this.usersOfState = reach.leadingTo(reach.sites()
                .filter(site -> reach.fields(Stream.of(site)).anyMatch(reach.state()::contains))
                .toList());
    }

    /** @param changes the instructions that change the map or an object in it */
    boolean followsState(Field map, List<Site> changes) {
        Class<?> value = innermostValueOf(map);
        if (COUNTER.matcher(value.getName()).matches()) {
            return false;
        }
        if (isNumber(value) && changes.stream().anyMatch(change -> storesSum(change, map))) {
            return false;
        }
        if (changes.stream().anyMatch(this::countsInObject)) {
            return !changes.stream().allMatch(change -> countsInObject(change) || addsOrRemovesCounter(change));
        }
        return !changes.stream().allMatch(change -> change instanceof Call call && isMemoized(call));
    }

    private static Class<?> innermostValueOf(Field map) {
        ResolvableType type = ResolvableType.forField(map);
        for (int i = 0; i < MAX_NESTING && type.asMap().resolve() != null; i++) {
            type = type.asMap().getGeneric(1);
        }
        return type.toClass();
    }

    /** As {@code stats.count.increment()} and {@code stats.total += amount} do. */
    private boolean countsInObject(Site change) {
        if (change instanceof Call call) {
            return call.is(HarmlessWrites.COUNTS);
        }
        Field field = reach.field(change);
        return field != null && isNumber(field.getType()) && storesSum(change, field);
    }

    private static boolean isNumber(Class<?> type) {
        return type.isPrimitive() || Number.class.isAssignableFrom(type);
    }

    private boolean addsOrRemovesCounter(Site change) {
        return change instanceof Call call && (call.is(CacheWrites.EVICTS) || fillsIndependently(call));
    }

    /** Whether the listener fills the map because it needs the value itself. */
    private boolean isMemoized(Call change) {
        if (!fillsIndependently(change)) {
            return false;
        }
        if (change.name().equals("computeIfAbsent")) {
            return Use.inMethod(change, none -> false).findAny().isPresent();
        }
        return change.code().results().anyMatch(result -> result.insns.containsAll(stored(change).insns));
    }

    /** Whether the stored value comes neither from the event nor from a query. */
    private boolean fillsIndependently(Call change) {
        if (!change.is(FILLS) || change.isLater()) {
            return false;
        }
        List<Site> inputs = inputsOf(stored(change)).toList();
        return inputs.stream().noneMatch(input -> usesState(input) || mayBeEvent(input, inputs));
    }

    private boolean usesState(Site input) {
        return input instanceof Call call
                && Stream.ofNullable(reach.signature(call)).anyMatch(usersOfState::contains);
    }

    /** Whether it is a parameter of a listener, or of a lambda that is no part of the computation, such as a loop over the event. */
    private boolean mayBeEvent(Site input, List<Site> computation) {
        Code method = input.code();
        boolean isParameter = input.instruction() instanceof VarInsnNode argument
                && (argument.var > 0 || method.isStatic())
                && reach.runs(method);
        return isParameter
                && (reach.callers(method).isEmpty() || !lambdasOf(input).allMatch(computation::contains));
    }

    /** Whether the change stores a sum with the old value of the field or of its entry. */
    private boolean storesSum(Site change, Field field) {
        boolean passesOld = change instanceof Call call && call.name().matches("merge|compute(IfPresent)?");
        List<Site> inputs = inputsOf(stored(change)).toList();
        Predicate<Site> isOld = input -> field.equals(reach.field(input))
                || (passesOld && lambdasOf(input).anyMatch(inputs::contains));
        return inputs.stream()
                .filter(MapContent::isSum)
                .anyMatch(sum -> (sum instanceof Call function && function.isLater())
                        ? passesOld
                        : sum.operands().stream().flatMap(this::inputsOf).anyMatch(isOld));
    }

    private static boolean isSum(Site site) {
        return (site.opcode() >= Opcodes.IADD && site.opcode() <= Opcodes.DSUB)
                || (site instanceof Call call && call.is(SUM));
    }

    /** The lambdas of which it is a parameter, and not a captured variable. */
    private Stream<Call> lambdasOf(Site input) {
        if (!(input.instruction() instanceof VarInsnNode argument)) {
            return Stream.empty();
        }
        return reach.callers(input.code()).stream()
                .filter(call -> call.arguments().get(argument.var).insns.isEmpty());
    }

    /** The value, or the function that computes it. */
    private static SourceValue stored(Site change) {
        return change.operands().getLast();
    }

    /** All that the value is computed from. */
    private Stream<Site> inputsOf(SourceValue value) {
        return Walk.<Site>stream(reach.sources(value), site -> before(site).flatMap(reach::sources));
    }

    private Stream<SourceValue> before(Site site) {
        if (site.instruction() instanceof VarInsnNode argument) {
            return reach.callers(site.code()).stream()
                    .map(call -> call.arguments().get(argument.var));
        }
        if (site.opcode() == Opcodes.NEW) {
            return site.callsOnResult().flatMap(call -> call.passed().stream());
        }
        if (site.opcode() == Opcodes.ANEWARRAY) {
            return Containers.storedIn(site);
        }
        Stream<SourceValue> results =
                site instanceof Call call ? reach.targets(call).stream().flatMap(Code::results) : Stream.empty();
        return Stream.concat(site.operands().stream(), results);
    }
}
