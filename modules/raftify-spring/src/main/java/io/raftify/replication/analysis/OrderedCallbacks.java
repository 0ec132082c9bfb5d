package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.asm.tree.analysis.SourceValue;
import io.raftify.replication.bytecode.Walk;
import java.lang.reflect.Field;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Tells whether the callback of {@code removeIf} or {@code replaceAll} records the order of its calls, because it appends to a sequence or
 * draws from a counter. Only an object that all calls share counts, so a callback may change its element. Other writes, such as a sum or
 * a removal, usually have the same outcome in every order.
 */
@NullMarked
record OrderedCallbacks(Reach reach) {

    private static final Pattern LOOPS = Pattern.compile("java/util/\\S+ (removeIf|replaceAll)\\(");
    private static final Pattern SORTS = Pattern.compile("java/util/\\S+ sort(ed)?\\(");
    private static final Pattern APPENDS =
            Pattern.compile("java/util/(\\w*(List|Deque) (add|offer|push))|java/lang/StringBuilder append");
    private static final Pattern ADDS = Pattern.compile("java/util/\\w+ (add|offer|put)");
    private static final Pattern DRAWS = Pattern.compile(
            "java/util/concurrent/atomic/\\w+ (\\w+AndGet|getAnd)|io/raftify/annotation/CommandContext uuid");

    private static final List<Class<?>> SEQUENCES =
            List.of(ArrayList.class, LinkedList.class, ArrayDeque.class, LinkedHashSet.class, LinkedHashMap.class);
    private static final Set<Integer> SUMS = Set.of(Opcodes.IADD, Opcodes.LADD, Opcodes.ISUB, Opcodes.LSUB);

    boolean recordsOrder(Call loop) {
        if (loop.isStatic() || !loop.is(LOOPS)) {
            return false;
        }
        // A sort in the loop's method may be that of the sequence.
        boolean sorts = loop.code().calls().anyMatch(call -> call.is(SORTS));
        return reach.sources(loop.passed().getFirst())
                .filter(source -> source instanceof Call callback && callback.isLater())
                .flatMap(callback -> usesOfSharedObjects((Call) callback))
                .anyMatch(use -> draws(use) || (!sorts && use instanceof Call call && appends(call)));
    }

    /** The calls and assignments whose receiver is an object that the callback has captured, or is in the fields of one. */
    private Stream<Site> usesOfSharedObjects(Call callback) {
        Stream<Site> captured = argumentsOf(callback, value -> !value.insns.isEmpty());
        Stream<Site> inMethods = Walk.<Site>stream(captured, this::passedOn)
                .flatMap(shared -> shared.code().sites().stream()
                        .filter(site -> site instanceof Call || site.opcode() == Opcodes.PUTFIELD)
                        .filter(site -> beginsAt(shared, site.receiver())));
        return Stream.concat(
                Stream.of(callback).filter(call -> !call.receiver().insns.isEmpty()), inMethods);
    }

    private Stream<Site> passedOn(Site shared) {
        return shared.code().calls().flatMap(call -> argumentsOf(call, value -> beginsAt(shared, value)));
    }

    /** The arguments, as the called methods see them, for which the call passes an accepted value. */
    private Stream<Site> argumentsOf(Call call, Predicate<SourceValue> accepted) {
        return IntStream.range(0, call.arguments().size())
                .filter(position -> accepted.test(call.arguments().get(position)))
                .boxed()
                .flatMap(position -> AccessPath.argumentsAt(reach, call, position));
    }

    private boolean beginsAt(Site root, SourceValue value) {
        return AccessPath.of(reach, value)
                .filter(path -> path.root().equals(root))
                .isPresent();
    }

    private boolean appends(Call call) {
        if (call.is(APPENDS)) {
            return true;
        }
        CollectionValue target = new CollectionValue(reach, call.receiver());
        return call.is(ADDS) && !mayUpdate(call) && SEQUENCES.stream().anyMatch(type -> target.hasClass(type, call));
    }

    /** A new value for an existing key leaves the order of a map as it is. */
    private boolean mayUpdate(Call put) {
        return put.code()
                .calls()
                .anyMatch(
                        read -> read.name().equals("get") && AccessPath.isSame(reach, read.receiver(), put.receiver()));
    }

    private boolean draws(Site use) {
        if (use instanceof Call call) {
            return call.is(DRAWS) && isKept(call, _ -> false);
        }
        return reach.sources(use.operand(0)).anyMatch(sum -> SUMS.contains(sum.opcode()) && drawsWith(use, sum));
    }

    /** Whether the assignment advances a counter, and its method has a further use for the old or the new number. */
    private boolean drawsWith(Site assignment, Site sum) {
        Field counter = reach.field(assignment);
        List<Site> reads = assignment.code().sites().stream()
                .filter(read ->
                        read.opcode() == Opcodes.GETFIELD && counter != null && counter.equals(reach.field(read)))
                .filter(read -> AccessPath.isSame(reach, read.receiver(), assignment.receiver()))
                .toList();
        Predicate<Site> advances = user -> user.equals(assignment) || SUMS.contains(user.opcode());
        return reach.sources(sum.operand(1)).anyMatch(reads::contains)
                && Stream.concat(reads.stream(), Stream.of(sum)).anyMatch(number -> isKept(number, advances));
    }

    /** A comparison does not count, because it is often only a guard. */
    private boolean isKept(Site number, Predicate<Site> ignored) {
        return Use.withCallers(reach, number, _ -> false)
                .map(Use::user)
                .filter(user -> user.opcode() < Opcodes.LCMP || user.opcode() > Opcodes.IF_ICMPLE)
                .filter(user -> !(user instanceof Call call && LoggedValues.isOnlyLogged(reach, call)))
                .anyMatch(ignored.negate());
    }
}
