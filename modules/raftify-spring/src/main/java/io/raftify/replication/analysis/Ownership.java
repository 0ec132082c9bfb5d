package io.raftify.replication.analysis;

import io.raftify.annotation.Derived;
import io.raftify.asm.Opcodes;
import io.raftify.asm.tree.FieldInsnNode;
import io.raftify.asm.tree.TypeInsnNode;
import io.raftify.asm.tree.VarInsnNode;
import io.raftify.asm.tree.analysis.SourceValue;
import io.raftify.replication.analysis.Trace.Step;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.springframework.util.ReflectionUtils;

/** Finds the long-lived fields that an object is a part of. An object that the code has just created or copied has none. */
@NullMarked
final class Ownership {

    /** In a path, the content of a collection, array, stream or {@code Optional}. */
    static final String ELEMENT = "[]";

    private static final int MAX_PATH = 4;

    private static final String CONTAINER =
            "(java/util/\\S+|java/lang/Iterable|io/raftify/replication/StoredMap|kotlin/(collections|sequences)/\\S+) ";
    private static final Pattern SAME = Pattern.compile(
            "java/util/Map\\$Entry get|java/util/Objects requireNonNull|" + CONTAINER + "(" + Views.OF_WHOLE
                    + "|iterator|listIterator|withPrefix|(descending|head|tail|sub|navigable|unmodifiable|synchronized)\\w+)\\(");
    private static final Pattern GETS_ELEMENT =
            Pattern.compile("org/springframework/\\S+ get(Object|Bean|If)|" + CONTAINER
                    + "(get|getOr\\w+|getFirst|getLast|getValue|next|previous|merge|remove|removeFirst|removeLast|(orElse|compute|peek|poll|element|first|last|single|floor|ceiling|higher|lower)\\w*)"
                    + "\\(.*\\)Ljava/(lang/Object|util/Map\\$Entry);");
    private static final Pattern COPIES = Pattern.compile(
            "\\[\\S+ clone|" + CONTAINER
                    + "(stream|filter\\w*|sorted\\w*|distinct|limit|skip|peek|(take|drop)\\w*|find(First|Any)|min|max|to\\w*(List|Set|Array)|copyOf|as(List|Sequence)|clone)\\(");
    private static final Pattern COLLECTS = Pattern.compile("java/util/stream/Collectors to\\w*(List|Set|Collection)");
    private static final Pattern WRAPS = Pattern.compile("java/util/\\S+ (of|ofNullable|singleton\\w*)\\(Ljava");
    private static final Pattern CASTS = Pattern.compile("java/lang/Class cast");
    private static final Pattern MAPS = Pattern.compile("java/util/\\S+ (map|flatMap)\\(");
    private static final Pattern ADDS = Pattern.compile(CONTAINER + "(<init>|add|put|offer|push)");
    private static final Pattern PASSES_NO_ELEMENT =
            Pattern.compile("\\S+ (reduce|collect|computeIfAbsent|andThen|compose)\\(|java/util/stream/Collectors ");

    /** The lookups in containers that are not the JDK's. Only a trace that stays in its method follows them. */
    private static final Pattern GETS_PART = Pattern.compile(
            "io/raftify/replication/StoredIndex |(com/google/common/collect/|org/apache/commons/collections4/|it/unimi/"
                    + "|org/eclipse/collections/|org/springframework/util/\\w*Map|org/json/|\\S+/jackson/databind/)\\S* "
                    + "(get|find|row|column|values|entries|asMap|inverse|path|with)"
                    + "|kotlin/collections/\\w+ (find|elementAt|(max|min)\\w*)\\(");

    private static final Pattern HAS_FALLBACK =
            Pattern.compile("java/util/\\S+ (orElse|orElseGet|getOrDefault|computeIfAbsent|requireNonNullElse\\w*)\\(");
    private static final Pattern RETURNS_RECEIVER =
            Pattern.compile("java/(lang/StringBu\\w+ (append|insert)|util/StringJoiner add)\\(");
    private static final Pattern CREATES_RESULT = Pattern.compile("\\S+ (collect|clone)\\(");
    private static final Pattern CREATES_CONTAINER = Pattern.compile(
            "\\S+ (collect|clone|copyOf\\w*|to\\w*(List|Set|Map|Array)|new\\w*(List|Set|Map|Deque)\\w*|create|\\w+(List|Set|Map)Of)\\("
                    + "|java/util/EnumSet |java/lang/String |\\S+/jackson/\\S+ (create\\w+Node|deepCopy|read\\w+|valueToTree)\\(");
    private static final Pattern GROUPS = Pattern.compile("java/util/stream/Collectors (grouping|partitioning)By");

    private final Reach reach;
    private final Predicate<Field> isRoot;
    private final Trace trace;
    private final Set<Field> roots = new LinkedHashSet<>();
    private final List<Step> arguments = new ArrayList<>();
    private final List<Step> fieldReads = new ArrayList<>();
    private final List<Step> containers = new ArrayList<>();
    private final List<Step> libraryCalls = new ArrayList<>();
    private boolean lost;
    private boolean captured;

    /** @param isRoot the fields at which to stop, besides static ones */
    Ownership(Reach reach, SourceValue object, Predicate<Field> isRoot) {
        this(reach, new Trace(reach, object), isRoot);
    }

    /** @param trace has not begun */
    Ownership(Reach reach, Trace trace, Predicate<Field> isRoot) {
        this(reach, trace, isRoot, step -> true);
    }

    private Ownership(Reach reach, Trace trace, Predicate<Field> isRoot, Predicate<Step> continues) {
        this.reach = reach;
        this.isRoot = isRoot;
        this.trace = trace;
        followPending(continues);
    }

    /** Shows each step of the trace to a visitor, which may add further ones, and returns whether to follow the step. */
    static void walk(Reach reach, Trace trace, Predicate<Field> isRoot, Predicate<Step> visitor) {
        Ownership unused = new Ownership(reach, trace, isRoot, visitor);
    }

    private void followPending(Predicate<Step> continues) {
        for (Step step = trace.next(); step != null; step = trace.next()) {
            if (continues.test(step)) {
                follow(step);
            }
        }
    }

    /** Continues a trace that stays in its method through the operands of the calls at which it has ended. */
    Ownership throughLibraries() {
        for (int i = 0; i < libraryCalls.size(); i++) {
            Step step = libraryCalls.get(i);
            followOperands((Call) step.site(), step);
            followPending(any -> true);
        }
        return this;
    }

    Set<Field> roots() {
        return roots;
    }

    /** The arguments that the object may be a part of, if the trace stays in its method. */
    List<Step> arguments() {
        return arguments;
    }

    /** The fields below the roots through which the trace has passed. */
    List<Step> fieldReads() {
        return fieldReads;
    }

    /** Whether the object can only be a new one or a part of {@link #arguments()}. Call {@link #throughLibraries} first. */
    boolean isNewOrArgument() {
        return roots.isEmpty() && !isLost();
    }

    /** Whether the object may have an origin that the trace has not found. Call {@link #throughLibraries} first. */
    boolean isLost() {
        return lost || trace.exceedsBounds() || containers.stream().anyMatch(this::mayHaveOtherContent);
    }

    /** Whether a library passes the elements of the call's first argument to a callback. */
    static boolean passesElements(Call call) {
        return !call.arguments().isEmpty() && !call.is(PASSES_NO_ELEMENT);
    }

    /** The path from a container, given the path from one of its elements. */
    static List<String> fromContainer(List<String> path) {
        return Trace.prepend(ELEMENT, path);
    }

    /** Whether the object may be one that a lambda captured when its bean was created. */
    boolean isCaptured() {
        return captured;
    }

    private void follow(Step step) {
        Site site = step.site();
        Field field = reach.field(site);
        if (field != null) {
            if (site.opcode() == Opcodes.GETSTATIC || isRoot.test(field)) {
                roots.add(field);
            } else if (!field.isAnnotationPresent(Derived.class)) {
                fieldReads.add(step);
                trace.add(site.operand(0), within(field.getName(), step.path()), step.calls());
            } else {
                lost = true;
            }
        } else if (site.opcode() == Opcodes.AALOAD) {
            trace.add(site.operand(1), within(ELEMENT, step.path()), step.calls());
        } else if (site.instruction() instanceof VarInsnNode argument) {
            if (trace.staysInMethod() && step.calls().isEmpty()) {
                arguments.add(step);
            }
            for (Call call : trace.callsOf(step)) {
                if (call.isLater()
                        && call.arguments().get(argument.var).insns.isEmpty()
                        && !call.name().equals("<init>")) {
                    followParameterOf(call, step);
                }
            }
        } else if (site instanceof Call call) {
            followLibrary(call, step);
            if (trace.staysInMethod()) {
                libraryCalls.add(step);
            }
        } else if (site.opcode() == Opcodes.NEW || site.opcode() == Opcodes.NEWARRAY) {
            captured |= reach.isOutside(site);
            followContent(step);
        } else {
            lost |= site.opcode() != Opcodes.ACONST_NULL;
            if (site.opcode() == Opcodes.ANEWARRAY
                    && trace.staysInMethod()
                    && !step.path().isEmpty()) {
                followElements(step);
            }
        }
    }

    /** A new array, such as that of variable arguments, has what its method stores in it. */
    private void followElements(Step array) {
        Site creation = array.site();
        creation.code().sites().stream()
                .filter(store -> store.opcode() == Opcodes.AASTORE
                        && store.operand(2).insns.contains(creation.instruction()))
                .forEach(store -> trace.add(store.operand(0), Trace.rest(array.path()), array.calls()));
    }

    /** A container passes its elements to a lambda, also through a comparator. */
    private void followParameterOf(Call lambda, Step step) {
        ValueFlows.usersOf(lambda).forEach(user -> {
            if (user.owner().equals("java/util/Comparator")) {
                if (!lambda.owner().equals(user.owner())) {
                    followParameterOf(user, step);
                }
            } else if (user.owner().startsWith("java/") && !user.is(PASSES_NO_ELEMENT)) {
                trace.add(user.receiver(), within(ELEMENT, step.path()), Trace.rest(step.calls()));
            } else {
                lost = true;
            }
        });
    }

    private void followLibrary(Call call, Step step) {
        if (call.isLater() || call.arguments().isEmpty()) {
            return;
        }
        SourceValue first = call.arguments().get(0);
        List<String> path = step.path();
        if (call.is(SAME)) {
            trace.add(first, path, step.calls());
        } else if (call.is(GETS_ELEMENT) && !call.owner().startsWith("java/util/function/")) {
            trace.add(first, within(ELEMENT, path), step.calls());
        } else if (trace.staysInMethod() && call.is(GETS_PART)) {
            trace.add(first, within(ELEMENT, path), step.calls());
        } else if (call.is(CASTS)) {
            trace.add(call.passed().get(0), path, step.calls());
        } else if (path.isEmpty()) {
            return;
        } else if (call.is(COPIES)
                || (call.is(MAPS) && callsPassedTo(call).anyMatch(passed -> passed.is(CASTS)))
                || callsPassedTo(call)
                        .anyMatch(collector ->
                                collector.is(COLLECTS) && call.name().equals("collect"))) {
            trace.add(first, path, step.calls());
        } else if (call.is(WRAPS)) {
            call.passed().forEach(element -> trace.add(element, Trace.rest(path), step.calls()));
        } else if (call.is(MAPS)) {
            callsPassedTo(call)
                    .filter(Call::isLater)
                    .forEach(lambda -> trace.addResults(
                            lambda, call.name().equals("map") ? Trace.rest(path) : path, step.calls()));
        }
    }

    /** A library's result may come from any of its operands, unless the method is known better. */
    private void followOperands(Call call, Step step) {
        List<String> path = step.path();
        if (call.isLater()) {
            followResultOf(call, path, step.calls());
            return;
        }
        if (!call.owner().startsWith("java/") && !reach.bodies(call).isEmpty()) {
            return;
        }
        if (!path.isEmpty()) {
            addContainer(step);
        }
        if (call.is(RETURNS_RECEIVER)) {
            trace.add(call.receiver(), path, step.calls());
        } else if (call.is(HAS_FALLBACK)) {
            trace.add(call.passed().get(call.passed().size() - 1), path, step.calls());
        } else if (call.is(MAPS) && !path.isEmpty()) {
            List<Site> functions =
                    call.passed().stream().flatMap(reach::sources).toList();
            if (!functions.stream().allMatch(each -> each instanceof Call lambda && isFollowed(lambda))) {
                lost = true;
                call.arguments().forEach(operand -> trace.add(operand, path, step.calls()));
            }
        } else if (!isKnown(call, path)) {
            lost |= !(path.isEmpty() ? createsContainer(call) : path.size() == 1 && createsGroups(call));
            if (mayYieldOperand(call, path)) {
                call.arguments().forEach(operand -> trace.add(operand, within(ELEMENT, path), step.calls()));
            }
        }
    }

    private void addContainer(Step container) {
        containers.add(container);
        if (trace.staysInMethod()) {
            container
                    .site()
                    .callsOnResult()
                    .filter(call -> call.name().equals("computeIfAbsent") && !call.isLater())
                    .forEach(call -> trace.add(call.passed().get(1), Trace.rest(container.path()), container.calls()));
        }
    }

    /** Whether the elements of the call's result are new lists. */
    private boolean createsGroups(Call call) {
        return callsPassedTo(call)
                .anyMatch(
                        collector -> collector.is(GROUPS) && collector.passed().size() == 1);
    }

    /** A collector with a factory of the application can fill an existing collection. */
    private boolean createsContainer(Call call) {
        return call.is(CREATES_CONTAINER)
                && callsPassedTo(call)
                        .flatMap(collector ->
                                collector.name().equals("toCollection") ? callsPassedTo(collector) : Stream.empty())
                        .allMatch(factory -> factory.name().equals("<init>"));
    }

    private void followResultOf(Call lambda, List<String> path, List<Call> calls) {
        if (isFollowed(lambda)) {
            trace.addResults(lambda, path, calls);
        } else {
            lost = true;
            lambda.arguments().forEach(operand -> trace.add(operand, within(ELEMENT, path), calls));
        }
    }

    private boolean isFollowed(Call lambda) {
        return lambda.isLater()
                && (lambda.name().equals("<init>")
                        || (!lambda.owner().startsWith("java/")
                                && !reach.bodies(lambda).isEmpty()));
    }

    /** Whether {@link #followLibrary} finds all origins of the result. */
    private boolean isKnown(Call call, List<String> path) {
        if (call.is(SAME) || call.is(GETS_PART) || call.is(CASTS)) {
            return true;
        }
        if (call.is(GETS_ELEMENT)) {
            return !call.owner().startsWith("java/util/function/");
        }
        // Collections.max returns an element, and Stream.max a container.
        return !path.isEmpty()
                && ((call.is(COPIES) && !returnsAnyObject(call))
                        || call.is(WRAPS)
                        || callsPassedTo(call).anyMatch(collector -> collector.is(COLLECTS)));
    }

    /** A result with a specific type is a new container or a value. The groups of a collector are new too. */
    private boolean mayYieldOperand(Call call, List<String> path) {
        if (path.isEmpty()) {
            return returnsAnyObject(call) && !call.is(CREATES_RESULT);
        }
        return path.size() > 1 || callsPassedTo(call).noneMatch(collector -> collector.is(GROUPS));
    }

    private static boolean returnsAnyObject(Call call) {
        return call.descriptor().endsWith(")Ljava/lang/Object;");
    }

    /** Whether code that the trace has not followed can put the traced object into the container. */
    private boolean mayHaveOtherContent(Step container) {
        Site site = container.site();
        String part = container.path().get(0);
        if (site.instruction() instanceof TypeInsnNode created && !part.equals(ELEMENT)) {
            return reach.load(site.code(), created.desc).stream()
                    .flatMap(type -> Stream.ofNullable(ReflectionUtils.findField(type, part)))
                    .flatMap(field -> reach.writes(field).stream())
                    .map(Site::code)
                    .anyMatch(writer -> site.callsOnResult()
                            .noneMatch(call -> reach.targets(call).contains(writer)));
        }
        boolean isNew = site.opcode() == Opcodes.NEW;
        boolean isPassedOn = site.code()
                .calls()
                .filter(user -> user.isLater()
                        || !user.owner().startsWith("java/")
                        || user.name().equals("addAll"))
                .flatMap(user -> (user.isLater() ? user.arguments() : user.passed()).stream())
                .anyMatch(value -> value.insns.contains(site.instruction()));
        return isPassedOn
                || (isNew && (!container.calls().isEmpty() || container.path().size() > 1))
                || site.callsOnResult()
                        .anyMatch(user -> WriteRule.changesFirstArgument(user)
                                && !user.name().matches("sort|remove\\w*|computeIfAbsent")
                                && !(isNew && user.is(ADDS)));
    }

    private Stream<Call> callsPassedTo(Call call) {
        return call.passed().stream()
                .flatMap(reach::sources)
                .filter(Call.class::isInstance)
                .map(Call.class::cast);
    }

    /** A new object has what its constructor, and the calls beside it, put there. */
    private void followContent(Step created) {
        List<String> path = created.path();
        if (path.isEmpty()) {
            return;
        }
        addContainer(created);
        created.site().callsOnResult().forEach(call -> {
            if (call.is(ADDS) && !call.passed().isEmpty() && !call.descriptor().endsWith("Ljava/util/Comparator;)V")) {
                boolean all = call.name().equals("<init>") || call.name().endsWith("All");
                trace.add(call.passed().get(call.passed().size() - 1), all ? path : Trace.rest(path), created.calls());
            }
            reach.targets(call).stream()
                    .flatMap(target -> target.sites().stream())
                    .filter(site -> site.opcode() == Opcodes.PUTFIELD
                            && ((FieldInsnNode) site.instruction()).name.equals(path.get(0)))
                    .forEach(assignment ->
                            trace.add(assignment.operand(0), Trace.rest(path), Trace.prepend(call, created.calls())));
        });
    }

    private static List<String> within(String part, List<String> path) {
        return Trace.prepend(part, path.subList(0, Math.min(path.size(), MAX_PATH - 1)));
    }
}
