package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.asm.Type;
import io.raftify.asm.tree.VarInsnNode;
import io.raftify.asm.tree.analysis.SourceValue;
import io.raftify.replication.analysis.CallGraph.Signature;
import io.raftify.replication.analysis.Summary.Argument;
import io.raftify.replication.analysis.Summary.Target;
import io.raftify.replication.analysis.Summary.Written;
import io.raftify.replication.bytecode.Classes;
import io.raftify.replication.bytecode.Walk;
import java.lang.reflect.Field;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Finds what one instruction writes, of all that a rollback undoes. An object of unknown origin counts as a part of the state.
 */
@NullMarked
final class StateWrites {

    /** A method with more parts of arguments is summarized by the arguments alone, which bounds the work for recursive structures. */
    private static final int MAX_PARTS = 32;

    static final String JOURNAL = "io.raftify.replication.journal.Journal";

    private static final Pattern CHANGES_RAFTIFY =
            Pattern.compile("io/raftify/annotation/CommandContext (schedule|scheduleAt|cancel|publish)\\("
                    + "|io/raftify/replication/Bulk(Change|Import) (start|stop|replaceAll|removeIf|forEach|accept)\\(");

    /** These methods change nothing if they return false or null. */
    private static final Pattern REPORTS_CHANGE = Pattern.compile(
            "add|addAll|offer\\w*|remove\\w*|retainAll|poll\\w*|replace|computeIfPresent|compareAndSet|cancel|continueAfter");

    private static final Pattern ONLY_READS = Pattern.compile(
            "java/lang/(String|Boolean|Character|Integer|Long|Double|Math|StrictMath|Enum|Object|Record) (?!getChars|getBytes)"
                    + "|java/lang/(invoke/StringConcatFactory|runtime/\\w+) |java/(math|time)/|java/\\S+(Exception|Error) <init>"
                    + "|java/util/(Optional\\w*|Objects|UUID|stream/\\w*Stream) |java/util/\\w+ <init>"
                    + "|java/util/concurrent/CompletableFuture (completed|failed)|\\S+/(Log|Logger) |kotlin/jvm/internal/Intrinsics "
                    + "|(java/util/(?!function/)\\S+|io/raftify/replication/StoredMap) (get|getFirst|getLast|getOrDefault|getKey|getValue|contains\\w*"
                    + "|size|isEmpty|iterator|hasNext|next|stream|of|copyOf|" + Views.OF_WHOLE + ")\\(");

    /** The last part of a path that leads to an object of a class that the state has. */
    private static final String ENTITY = "<entity>";

    /** The code of these libraries changes an argument only in the methods that are listed here or in {@link WriteRule}. */
    private static final Pattern KNOWN_LIBRARY = Pattern.compile("java/|kotlin/|io/raftify/");

    private static final Pattern FILLS_FIRST = Pattern.compile(
            "java/util/(Collections (copy|replaceAll)|Arrays (setAll|parallel\\w+)|BitSet (and|andNot|or|xor))\\("
                    + "|java/util/concurrent/atomic/\\w+ (\\w*[rR]eset|compareAndExchange|weakCompareAndSet)"
                    + "|java/lang/StringBu\\w+ reverse|java/util/\\w*Calendar roll|java/nio/\\w+Buffer put|java/lang/reflect/Array set");
    private static final Pattern FILLS_SECOND = Pattern.compile(
            "java/\\S+ (drainTo|(toArray|nextBytes|read\\w*|get)(?=\\(\\[))\\(|kotlin/collections/\\w+ (copyInto|toCollection|\\w+To)[($]"
                    + "|java/lang/reflect/(Field set|Method invoke)");
    private static final Pattern CHANGEABLE_TYPE = Pattern.compile(
            "\\[.*|java/util/(concurrent/)?\\w*(Collection|List|Set|Map|Queue|Deque)|java/lang/(Iterable|Object)");
    private static final Pattern READING_NAME = Pattern.compile(
            "<init>|(get|is|has|contains|to|as|of|copyOf|new|from|join|size|count|equals|hash|index|find|first|last|min|max|sum|format"
                    + "|forEach|just|builder|write|union|intersection|difference|partition|concat|filter|transform|unmodifiable"
                    + "|validate|check|require|compare|matches|convert|serialize|valueToTree|nullSafe|default|print)([A-Z0-9]\\w*)?");

    private record Part(SourceValue object, List<String> path) {}

    private final Reach reach;
    private final Map<Part, Set<Target>> traced = new HashMap<>();
    private final Map<Field, Boolean> stateFields = new HashMap<>();
    private final Map<Code, Set<Argument>> parts = new HashMap<>();

    StateWrites(Reach reach) {
        this.reach = reach;
    }

    static boolean fillsNewArray(Site store) {
        return store.operand(2).insns.stream()
                .allMatch(source -> source.getOpcode() == Opcodes.ANEWARRAY || source.getOpcode() == Opcodes.NEWARRAY);
    }

    /** The writes of an instruction that is no call. */
    Summary of(Site site) {
        Field field = site.isAssignment() ? reach.field(site) : null;
        if (field != null && !WriteRule.isNoChange(site, field)) {
            boolean isRoot = site.opcode() == Opcodes.PUTSTATIC || isRoot(field);
            if (isRoot) {
                return isState(field) ? Summary.writing(Set.of(Written.STATE), site) : Summary.RETURNS;
            }
            List<String> path = reach.state().isStored(field) ? List.of(ENTITY) : List.of();
            return Summary.writing(targetsOf(site.receiver(), path), site);
        }
        return storesElement(site) ? Summary.writing(targetsOf(site.operand(2), List.of()), site) : Summary.RETURNS;
    }

    /** The writes of a library's method. */
    Summary ofLibrary(Call call, Operands operands) {
        Set<Target> targets;
        if (call.is(CHANGES_RAFTIFY) || changesJournal(call)) {
            targets = Set.of(Written.STATE);
        } else if (WriteRule.changesFirstArgument(call)) {
            targets = new LinkedHashSet<>(operands.targetsOf(0, List.of()));
            if (call.is(FILLS_SECOND)) {
                targets.addAll(operands.targetsOf(1, List.of()));
            }
        } else {
            targets = new LinkedHashSet<>();
            changedArguments(call).forEach(position -> targets.addAll(operands.targetsOf(position, List.of())));
            return targets.isEmpty() ? Summary.RETURNS : Summary.writing(targets, call);
        }
        Summary write = Summary.writing(targets, call);
        if (call.name().equals("putIfAbsent")) {
            return write.withResult(false).or(Summary.RETURNS.withResult(true));
        }
        return REPORTS_CHANGE.matcher(call.name()).matches()
                ? write.withResult(true).or(Summary.RETURNS.withResult(false))
                : write;
    }

    /**
     * An unknown library may change each argument that it declares as an array, a collection or an {@code Object}, and the receiver of a
     * method without a result.
     */
    private static IntStream changedArguments(Call call) {
        if (call.name().equals("arraycopy")) {
            return IntStream.of(2);
        }
        if (call.is(FILLS_FIRST)) {
            return IntStream.of(0);
        }
        if (call.is(FILLS_SECOND)) {
            return IntStream.range(1, Math.min(2, call.arguments().size()));
        }
        if (call.is(KNOWN_LIBRARY)
                || call.is(ONLY_READS)
                || READING_NAME.matcher(call.name()).matches()
                || Failures.isAssertion(call.owner(), call.name())) {
            return IntStream.empty();
        }
        Type[] types = Type.getArgumentTypes(call.descriptor());
        int first = call.isStatic() ? 0 : 1;
        return IntStream.range(0, call.arguments().size())
                .filter(position -> position < first
                        ? call.descriptor().endsWith(")V")
                        : CHANGEABLE_TYPE
                                .matcher(types[position - first].getInternalName())
                                .matches());
    }

    /** The values that a call receives. */
    @FunctionalInterface
    interface Operands {

        /** What a write to a part of the argument changes. The receiver counts as the first argument. */
        Set<Target> targetsOf(int position, List<String> path);
    }

    /** What a write to a part of the object changes, as the object's method sees it. */
    Set<Target> targetsOf(SourceValue object, List<String> path) {
        return traced.computeIfAbsent(new Part(object, path), unused -> trace(object, path));
    }

    private Set<Target> trace(SourceValue object, List<String> path) {
        boolean isEntity = path.contains(ENTITY);
        Ownership ownership = new Ownership(reach, Trace.inMethod(reach, object, withoutEntity(path)), this::isRoot);
        if (hasStateRoot(ownership)
                || hasStateRoot(ownership.throughLibraries())
                || (isEntity ? !ownership.isNewOrArgument() : ownership.isLost())) {
            return Set.of(Written.STATE);
        }
        Set<Target> targets = argumentsOf(ownership, isEntity);
        if (!isEntity) {
            Ownership holders = entitiesAround(ownership);
            if (!holders.isNewOrArgument()) {
                return Set.of(Written.STATE);
            }
            targets.addAll(argumentsOf(holders, true));
        }
        return targets;
    }

    /** Traces the entities that hold a collection or an array. */
    private Ownership entitiesAround(Ownership container) {
        Trace trace = Trace.inMethod(reach, new SourceValue(1), List.of());
        for (Trace.Step read : container.fieldReads()) {
            Field field = reach.field(read.site());
            if (field != null && reach.state().isStored(field)) {
                trace.add(read.site().receiver(), List.of(), read.calls());
            }
        }
        return new Ownership(reach, trace, this::isRoot).throughLibraries();
    }

    private boolean hasStateRoot(Ownership ownership) {
        return ownership.roots().stream().anyMatch(this::isState);
    }

    private Set<Target> argumentsOf(Ownership ownership, boolean isEntity) {
        List<String> end = isEntity ? List.of(ENTITY) : List.of();
        Set<Target> targets = new LinkedHashSet<>();
        for (Trace.Step step : ownership.arguments()) {
            Code method = step.site().code();
            int position = ((VarInsnNode) step.site().instruction()).var;
            List<String> path =
                    Stream.concat(step.path().stream(), end.stream()).toList();
            Argument part = new Argument(method, position, path);
            Set<Argument> known = parts.computeIfAbsent(method, none -> new LinkedHashSet<>());
            if (known.size() < MAX_PARTS) {
                known.add(part);
            }
            targets.add(known.contains(part) ? part : new Argument(method, position, end));
        }
        return targets;
    }

    private static List<String> withoutEntity(List<String> path) {
        return path.contains(ENTITY) ? path.subList(0, path.size() - 1) : path;
    }

    /** Whether a call in any command may pass a part of the state as this argument. */
    boolean mayBeState(Argument part) {
        return Walk.<Target>stream(Stream.of(part), this::passedAs).anyMatch(target -> target == Written.STATE);
    }

    private Stream<Target> passedAs(Target target) {
        return target instanceof Argument part
                ? reach.callers(part.method()).stream().flatMap(call -> passedBy(call, part).stream())
                : Stream.empty();
    }

    private Set<Target> passedBy(Call call, Argument part) {
        boolean createsReceiver = call.isLater() && call.name().equals("<init>");
        SourceValue value = call.arguments().get(part.position());
        if (createsReceiver || !value.insns.isEmpty()) {
            return targetsOf(value, part.path());
        }
        // The lambda receives the value from the call that takes the lambda.
        return call.code()
                .calls()
                .filter(user -> user.passed().stream().anyMatch(each -> each.insns.contains(call.instruction())))
                .findFirst()
                .filter(user -> reach.bodies(user).isEmpty() && Ownership.passesElements(user))
                .map(user -> targetsOf(user.arguments().get(0), Ownership.fromContainer(part.path())))
                .orElse(Set.of(Written.STATE));
    }

    /** Whether the object may be a part of the state, in any command that runs its method. */
    boolean mayBeState(SourceValue object) {
        return hasStateRoot(new Ownership(reach, object, this::isRoot));
    }

    /** False only if the instruction certainly writes nothing, apart from what the application's methods that it calls write. */
    boolean mayWrite(Site site) {
        if (site instanceof Call call) {
            Signature called = reach.signature(call);
            boolean followed = called != null
                    && reach.applicationCode().contains(called.owner())
                    && !reach.bodies(call).isEmpty();
            return !followed && !call.is(ONLY_READS) && !Failures.isAssertion(call.owner(), call.name());
        }
        if (site.isAssignment()) {
            Field field = reach.field(site);
            return field == null || !WriteRule.isNoChange(site, field);
        }
        return storesElement(site);
    }

    static boolean storesElement(Site site) {
        return site.opcode() >= Opcodes.IASTORE && site.opcode() <= Opcodes.SASTORE && !fillsNewArray(site);
    }

    private boolean changesJournal(Call call) {
        Signature called = reach.signature(call);
        return called != null
                && call.descriptor().contains("Lio/raftify/annotation/CommandContext;)")
                && Classes.withSupertypes(called.owner())
                        .anyMatch(type -> type.getName().equals(JOURNAL));
    }

    private boolean isRoot(Field field) {
        return reach.state().isOfABean(field) || isState(field);
    }

    private boolean isState(Field field) {
        return stateFields.computeIfAbsent(
                field,
                unused -> !field.isSynthetic()
                        && (reach.isState(field) || reach.state().isStreamed(field)));
    }
}
