package io.raftify.replication.analysis;

import io.raftify.annotation.Derived;
import io.raftify.asm.Opcodes;
import io.raftify.asm.tree.FieldInsnNode;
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

/** Finds the long-lived fields that an object is a part of. An object that the code has just created or copied has none. */
@NullMarked
final class Ownership {

    /** In a path, the content of a collection, array, stream or {@code Optional}. */
    private static final String ELEMENT = "[]";

    private static final int MAX_PATH = 4;

    private static final String CONTAINER =
            "(java/util/\\S+|java/lang/Iterable|io/raftify/replication/StoredMap|kotlin/(collections|sequences)/\\S+) ";
    private static final Pattern SAME = Pattern.compile(
            "java/util/Map\\$Entry get|java/util/Objects requireNonNull|" + CONTAINER
                    + "(entrySet|keySet|values|iterator|listIterator|reversed|withPrefix|(descending|head|tail|sub|navigable|unmodifiable|synchronized)\\w+)\\(");
    private static final Pattern GETS_ELEMENT =
            Pattern.compile("org/springframework/\\S+ get(Object|Bean|If)|" + CONTAINER
                    + "(get|getOr\\w+|getFirst|getLast|getValue|next|previous|merge|remove|(orElse|compute|peek|poll|element|first|last|single|floor|ceiling|higher|lower)\\w*)"
                    + "\\(.*\\)Ljava/(lang/Object|util/Map\\$Entry);");
    private static final Pattern COPIES = Pattern.compile(
            "\\[\\S+ clone|" + CONTAINER
                    + "(stream|filter\\w*|sorted\\w*|distinct|limit|skip|peek|(take|drop)\\w*|find(First|Any)|min|max|to\\w*(List|Set|Array)|copyOf|as(List|Sequence)|clone)\\(");
    private static final Pattern COLLECTS = Pattern.compile("java/util/stream/Collectors to\\w*(List|Set|Collection)");
    private static final Pattern WRAPS = Pattern.compile("java/util/\\S+ (of|ofNullable|singleton\\w*)\\(Ljava");
    private static final Pattern CASTS = Pattern.compile("java/lang/Class cast");
    private static final Pattern MAPS = Pattern.compile("java/util/\\S+ (map|flatMap)\\(");
    private static final Pattern ADDS = Pattern.compile(CONTAINER + "(<init>|add|put|offer|push)");
    private static final Pattern PASSES_NO_ELEMENT = Pattern.compile("\\S+ (reduce|collect|computeIfAbsent)\\(");

    /** The lookups in containers that are not the JDK's. Only a trace that stays in its method follows them. */
    private static final Pattern GETS_PART = Pattern.compile(
            "io/raftify/replication/StoredIndex |(com/google/common/collect/|org/apache/commons/collections4/|it/unimi/"
                    + "|org/eclipse/collections/|org/springframework/util/\\w*Map|org/json/|\\S+/jackson/databind/)\\S* "
                    + "(get|find|row|column|values|entries|asMap|inverse|path|with)"
                    + "|kotlin/collections/\\w+ (find|elementAt|(max|min)\\w*)\\(");

    private final Reach reach;
    private final Predicate<Field> isRoot;
    private final Trace trace;
    private final Set<Field> roots = new LinkedHashSet<>();
    private final List<Step> arguments = new ArrayList<>();
    private boolean captured;
    private boolean indirect;

    /** @param isRoot the fields at which to stop, besides static ones */
    Ownership(Reach reach, SourceValue object, Predicate<Field> isRoot) {
        this(reach, new Trace(reach, object), isRoot);
    }

    /** @param trace has not begun */
    Ownership(Reach reach, Trace trace, Predicate<Field> isRoot) {
        this.reach = reach;
        this.isRoot = isRoot;
        this.trace = trace;
        for (Step step = trace.next(); step != null; step = trace.next()) {
            follow(step);
        }
    }

    Set<Field> roots() {
        return roots;
    }

    /** The arguments that the object may be a part of, if the trace stays in its method. */
    List<Step> arguments() {
        return arguments;
    }

    /** Whether a library passes the elements of the call's first argument to a callback. */
    static boolean passesElements(Call call) {
        return !call.arguments().isEmpty() && !call.is(PASSES_NO_ELEMENT);
    }

    /** The path from a container, given the path from one of its elements. */
    static List<String> fromContainer(List<String> path) {
        return within(ELEMENT, path);
    }

    /** Whether the object may be one that a lambda captured when its bean was created. */
    boolean isCaptured() {
        return captured;
    }

    /** Whether the trace passed a lambda's parameter, the lookup of a bean, a stream or a new container, and not only fields and elements. */
    boolean isIndirect() {
        return indirect;
    }

    private void follow(Step step) {
        Site site = step.site();
        Field field = reach.field(site);
        if (field != null) {
            if (site.opcode() == Opcodes.GETSTATIC || isRoot.test(field)) {
                roots.add(field);
            } else if (!field.isAnnotationPresent(Derived.class)) {
                trace.add(site.operand(0), within(field.getName(), step.path()), step.calls());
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
        } else if (site.opcode() == Opcodes.NEW || site.opcode() == Opcodes.NEWARRAY) {
            captured |= reach.isOutside(site);
            followContent(step);
        }
    }

    /** A container passes its elements to a lambda, also through a comparator. */
    private void followParameterOf(Call lambda, Step step) {
        indirect = true;
        lambda.code()
                .calls()
                .filter(user -> user.passed().stream().anyMatch(value -> value.insns.contains(lambda.instruction())))
                .forEach(user -> {
                    if (user.owner().equals("java/util/Comparator")) {
                        if (!lambda.owner().equals(user.owner())) {
                            followParameterOf(user, step);
                        }
                    } else if (user.owner().startsWith("java/") && !user.is(PASSES_NO_ELEMENT)) {
                        trace.add(user.receiver(), within(ELEMENT, step.path()), Trace.rest(step.calls()));
                    }
                });
    }

    private void followLibrary(Call call, Step step) {
        if (call.isLater() || call.arguments().isEmpty()) {
            return;
        }
        SourceValue first = call.arguments().get(0);
        List<String> path = step.path();
        indirect |= !path.isEmpty()
                && !call.is(SAME)
                && !call.is(GETS_ELEMENT)
                && reach.bodies(call).isEmpty();
        if (call.is(SAME)) {
            trace.add(first, path, step.calls());
        } else if (call.is(GETS_ELEMENT) && !call.owner().startsWith("java/util/function/")) {
            indirect |= call.owner().startsWith("org/springframework/");
            trace.add(first, within(ELEMENT, path), step.calls());
        } else if (trace.staysInMethod() && call.is(GETS_PART)) {
            trace.add(first, within(ELEMENT, path), step.calls());
        } else if (isFollowedCast(call)) {
            indirect = true;
            trace.add(call.passed().get(0), path, step.calls());
        } else if (path.isEmpty()) {
            return;
        } else if (call.is(COPIES)
                || (call.is(MAPS) && callsPassedTo(call).anyMatch(this::isFollowedCast))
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

    private boolean isFollowedCast(Call call) {
        return reach.isExtended() && call.is(CASTS);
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
        indirect = true;
        created.site().callsOnResult().forEach(call -> {
            if (call.is(ADDS) && !call.passed().isEmpty()) {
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
