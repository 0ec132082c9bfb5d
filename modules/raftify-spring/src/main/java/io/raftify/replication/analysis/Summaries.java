package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.asm.Type;
import io.raftify.asm.tree.AbstractInsnNode;
import io.raftify.asm.tree.InvokeDynamicInsnNode;
import io.raftify.asm.tree.analysis.SourceValue;
import io.raftify.replication.analysis.CallGraph.Body;
import io.raftify.replication.analysis.CallGraph.Signature;
import io.raftify.replication.analysis.Callbacks.Closure;
import io.raftify.replication.analysis.Callbacks.Invocation;
import io.raftify.replication.analysis.StateWrites.Operands;
import io.raftify.replication.analysis.Summary.Argument;
import io.raftify.replication.analysis.Summary.Target;
import io.raftify.replication.analysis.Summary.Written;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Computes the {@link Summary} of each command from those of the methods that it calls. All commands share the summary of a method,
 * unless they pass different callbacks to it.
 *
 * <p>A callback runs where the code invokes it or passes it to a library. One that is stored or returned is taken to run there.
 * A callback of unknown origin may be any lambda that the application stores or passes on.
 */
@NullMarked
final class Summaries {

    /** A deeper call is summarized on its own, so that a long chain of calls cannot exhaust the stack. */
    private static final int MAX_DEPTH = 50;

    /** Each round takes a recursion one level further. */
    private static final int MAX_ROUNDS = 6;

    /** These methods run at most one of their callbacks, and that one once. */
    private static final Pattern RUNS_ONCE =
            Pattern.compile("java/util/(Optional\\w*|Objects|concurrent/Completi?\\w+) "
                    + "|reactor/core/publisher/Mono |kotlin/(LazyKt|jdk7/|io/Closeable)|kotlinx/coroutines/"
                    + "|org/springframework/transaction/|\\S+ (compute\\w*|merge|" + Failures.UPDATES_BY_FUNCTION
                    + "|add|put|<init>)\\(");

    /** The result of these methods runs their callbacks whenever it is read, so a failure can follow any later write. */
    private static final Pattern RUNS_LATER =
            Pattern.compile("(java/util/stream|kotlin/sequences)/\\w+ (iterator|spliterator|asIterable)\\("
                    + "|(com/google/common|org/apache/commons)/\\S+ (transform|filter)|reactor/core/publisher/Flux ");

    private static final Pattern COLLECTS = Pattern.compile("java/util/stream/\\w+ collect\\(");

    /** A call on one of these types would otherwise lead to every collection, iterator or {@code equals} of the application. */
    private static final Pattern COMMON_TYPE = Pattern.compile("java/(lang/(Object|Iterable)|util/[\\w$]+) ");

    /** With more candidates, a callback of unknown origin is taken to write and to fail on purpose. */
    private static final int MAX_CANDIDATES = 32;

    private static final Pattern USES_NATURAL_ORDER = Pattern.compile(
            "java/util/(Collections|Arrays|\\w*List|stream/Stream) (sort|sorted|min|max|binarySearch)\\("
                    + "|kotlin/collections/\\w+ (sort|sorted|(min|max)Or\\w+)\\(");

    private final Reach reach;
    private final List<Code> naturalOrders;
    private final StateWrites writes;
    private final Failures failures;
    private final Callbacks callbacks;
    private final Predicate<Class<?>> keptTypes;

    private final List<Invocation> roots = new ArrayList<>();
    private final Map<Invocation, Summary> latest = new HashMap<>();
    private final Set<Invocation> complete = new HashSet<>();

    /** The invocations of this round whose summary rests on one that was not complete. */
    private final Set<Invocation> provisional = new HashSet<>();

    /** For those invocations, the summaries of the instructions that the next round need not compute again. */
    private final Map<Invocation, Map<AbstractInsnNode, Summary>> completeSteps = new HashMap<>();

    private final Set<Invocation> running = new HashSet<>();
    private final Set<Closure> runningCallbacks = new HashSet<>();
    private int provisionalUses;
    private boolean changed;

    Summaries(Reach reach, StateWrites writes, Collection<Signature> commands) {
        this(reach, writes, commands, type -> false);
    }

    /** @param keptTypes the classes of exceptions that no summary replaces by a superclass */
    Summaries(Reach reach, StateWrites writes, Collection<Signature> commands, Predicate<Class<?>> keptTypes) {
        this.keptTypes = keptTypes;
        this.reach = reach;
        this.writes = writes;
        this.failures = new Failures(reach);
        this.callbacks = new Callbacks(reach);
        this.naturalOrders = reach.sites()
                .map(Site::code)
                .distinct()
                .filter(method -> method.signature().equals("compareTo(Ljava/lang/Object;)I"))
                .toList();
        commands.forEach(command -> roots.addAll(invocationsOf(command)));
        for (int i = 0; i < roots.size(); i++) {
            var unused = summaryOf(roots.get(i));
        }
        for (int round = 1; round < MAX_ROUNDS && changed && !provisional.isEmpty(); round++) {
            changed = false;
            provisional.clear();
            for (int i = roots.size() - 1; i >= 0; i--) {
                var unused = summaryOf(roots.get(i));
            }
        }
    }

    /** The summary of a command that is called from outside, so that its arguments are copies. */
    Summary of(Signature command) {
        return invocationsOf(command).stream()
                .map(invocation -> latest.getOrDefault(invocation, Summary.RETURNS))
                .reduce(Summary.NEVER, Summary::or);
    }

    /** The summary of a command that other commands call. The state may hold its arguments, now or later. */
    Summary ofNested(Signature command) {
        List<Code> bodies =
                invocationsOf(command).stream().map(Invocation::method).toList();
        Predicate<Argument> counts = part -> bodies.contains(part.method()) || writes.mayBeState(part);
        return of(command)
                .mapTargets(target ->
                        Set.of(target instanceof Argument part && counts.test(part) ? Written.STATE : target));
    }

    private List<Invocation> invocationsOf(Signature command) {
        return CommandPaths.bodiesOf(command, reach)
                .map(body -> new Invocation(reach.code(body), command.owner(), Map.of()))
                .toList();
    }

    private Summary summaryOf(Invocation invocation) {
        if (complete.contains(invocation)) {
            return latest.getOrDefault(invocation, Summary.RETURNS);
        }
        boolean waits = provisional.contains(invocation) || running.contains(invocation);
        if (waits || running.size() >= MAX_DEPTH) {
            if (!waits && !latest.containsKey(invocation)) {
                latest.put(invocation, Summary.RETURNS);
                roots.add(invocation);
            }
            provisionalUses++;
            return latest.getOrDefault(invocation, Summary.RETURNS);
        }
        int usesBefore = provisionalUses;
        running.add(invocation);
        Map<AbstractInsnNode, Summary> steps = completeSteps.computeIfAbsent(invocation, none -> new HashMap<>());
        Summary summary = ControlFlow.of(reach, invocation.method(), site -> stepAt(site, invocation, steps))
                .withFewTypes(keptTypes);
        running.remove(invocation);
        if (provisionalUses == usesBefore) {
            complete.add(invocation);
            completeSteps.remove(invocation);
        } else {
            provisional.add(invocation);
        }
        Summary earlier = latest.put(invocation, summary);
        changed |= earlier == null
                || !earlier.endings().keySet().equals(summary.endings().keySet());
        return summary;
    }

    private Summary stepAt(Site site, Invocation current, Map<AbstractInsnNode, Summary> steps) {
        Summary step = steps.get(site.instruction());
        if (step == null) {
            int usesBefore = provisionalUses;
            step = at(site, current);
            if (provisionalUses == usesBefore) {
                steps.put(site.instruction(), step);
            }
        }
        return step;
    }

    private Summary at(Site site, Invocation current) {
        if (site instanceof Call call) {
            return call.isLater() ? Summary.RETURNS : ofCall(call, current);
        }
        return switch (site.opcode()) {
            case Opcodes.ATHROW -> failures.of(site);
            case Opcodes.ARETURN, Opcodes.PUTFIELD, Opcodes.AASTORE ->
                failures.of(site).or(ofEscape(site, current).then(writes.of(site)));
            default -> failures.of(site).or(writes.of(site));
        };
    }

    private Summary ofEscape(Site site, Invocation current) {
        Summary summary = Summary.RETURNS;
        for (Closure callback : callbacks.in(site.operand(0), current)) {
            summary = summary.or(ofCallback(callback, null, elementsOf(callback.stage())));
        }
        return summary;
    }

    private Summary ofCall(Call call, Invocation current) {
        Operands operands =
                (position, path) -> writes.targetsOf(call.arguments().get(position), path);
        List<Closure> invoked = callbacks.invokedBy(call, current);
        Summary summary = Summary.NEVER;
        for (Closure callback : invoked) {
            summary =
                    summary.or(ofCallback(callback, call, (position, path) -> operands.targetsOf(position + 1, path)));
        }
        // A field that holds a lambda in one object may hold an instance of a class in another.
        if (invoked.isEmpty()
                || reach.fields(reach.sources(call.receiver())).findAny().isPresent()) {
            summary = summary.or(
                    invoked.isEmpty() ? ofTarget(call, current, operands) : ofBodies(call, current, operands));
        }
        if (invoked.isEmpty() && call.isVirtual()) {
            summary = summary.or(ofUnknownCallback(
                    callbacks.mayImplement(call), call, (position, path) -> operands.targetsOf(position + 1, path)));
        }
        if (Catches.returnsFuture(call) && Catches.losesFailure(call)) {
            return summary.filter(
                    ending -> ending.failure() == null || !ending.failure().inFuture());
        }
        return summary;
    }

    private Summary ofUnknownCallback(List<Closure> candidates, Call user, Operands parameters) {
        if (candidates.size() > MAX_CANDIDATES) {
            return writingState(user).then(Summary.RETURNS.or(Failures.ofUnknownCode(user)));
        }
        Summary summary = Summary.NEVER;
        for (Closure candidate : candidates) {
            summary = summary.or(ofCallback(candidate, null, parameters));
        }
        return summary;
    }

    /** The failures of the application's {@code compareTo} methods. */
    private Summary ofNaturalOrder() {
        Summary summary = Summary.NEVER;
        for (Code method : naturalOrders) {
            summary =
                    summary.or(calledWith(new Invocation(method, Object.class, Map.of()), (position, path) -> Set.of())
                            .filter(Summary.Ending::failsOnPurpose));
        }
        return summary;
    }

    /** The summary of the method that a call or a method reference names. */
    private Summary ofTarget(Call call, Invocation current, Operands operands) {
        Summary own = ofBodies(call, current, operands);
        if (own.endings().isEmpty() && bodiesOf(call, current).isEmpty()) {
            return ofLibrary(call, current, operands);
        }
        // A bean's proxy puts an exception into the future that it returns.
        Signature called = reach.signature(call);
        boolean proxied = called != null
                && call.isVirtual()
                && !call.code().isThis(call.receiver())
                && reach.state().isOfABean(Type.getInternalName(called.owner()));
        Summary summary = proxied && Catches.returnsFuture(call) ? own.intoFuture() : own;
        return summary.or(failures.ofReceiver(call));
    }

    private Summary ofBodies(Call call, Invocation current, Operands operands) {
        Summary summary = Summary.NEVER;
        for (Body body : bodiesOf(call, current)) {
            Class<?> named = receiverOf(call, current);
            Class<?> receiver = body.owner().isAssignableFrom(named) ? named : body.owner();
            Invocation callee = new Invocation(reach.code(body), receiver, callbacks.passedBy(call, current));
            summary = summary.or(calledWith(callee, operands));
        }
        return summary;
    }

    private Summary calledWith(Invocation callee, Operands operands) {
        return summaryOf(callee)
                .mapTargets(target ->
                        target instanceof Argument part && part.method().equals(callee.method())
                                ? operands.targetsOf(part.position(), part.path())
                                : Set.of(target));
    }

    private Class<?> receiverOf(Call call, Invocation current) {
        Signature called = reach.signature(call);
        return called == null ? Object.class : CommandPaths.receiverOf(called, call, current.receiver());
    }

    private List<Body> bodiesOf(Call call, Invocation current) {
        Signature called = reach.signature(call);
        if (called == null) {
            return List.of();
        } else if (call.is(COMMON_TYPE)) {
            return ownCollectionsAt(call)
                    .flatMap(type -> bodiesOf(called, type).stream()
                            .filter(body -> body.owner().isAssignableFrom(type)))
                    .toList();
        }
        return bodiesOf(called, receiverOf(call, current));
    }

    /** The application's classes with which the replicated field begins that the call names directly as its receiver. */
    private Stream<Class<?>> ownCollectionsAt(Call call) {
        return reach.fields(reach.sources(call.receiver()))
                .flatMap(field -> reach.state().marked().getOrDefault(field, List.of()).stream())
                .<Class<?>>map(Object::getClass)
                .filter(type -> reach.applicationCode().contains(type));
    }

    private List<Body> bodiesOf(Signature called, Class<?> receiver) {
        List<Body> bodies = reach.successors(called)
                .filter(Body.class::isInstance)
                .map(Body.class::cast)
                .filter(body -> CommandPaths.mayRunOn(body, receiver))
                .toList();
        List<Class<?>> inherited = bodies.stream()
                .<Class<?>>map(Body::owner)
                .filter(owner -> owner.isAssignableFrom(receiver))
                .toList();
        return bodies.stream()
                .filter(body -> inherited.stream()
                        .noneMatch(
                                lower -> lower != body.owner() && body.owner().isAssignableFrom(lower)))
                .toList();
    }

    private Summary ofLibrary(Call call, Invocation current, Operands operands) {
        Map<Integer, Set<Closure>> known = callbacks.passedBy(call, current);
        Summary write = collectsIntoState(call, known) ? writingState(call) : writes.ofLibrary(call, operands);
        Summary runs = Summary.NEVER;
        if (known.isEmpty() && call.is(USES_NATURAL_ORDER)) {
            runs = ofNaturalOrder();
        }
        if (!Failures.isHarmless(call)) {
            runs = runs.or(ofUnknownCallback(callbacks.mayBePassedBy(call, known.keySet()), call, elementsOf(call)));
        }
        for (Set<Closure> passed : known.values()) {
            for (Closure callback : runsCallbacks(call) || call.is(RUNS_LATER) ? passed : Set.<Closure>of()) {
                runs = runs.or(
                        ofCallback(callback, null, elementsOf(callback.stage() != null ? callback.stage() : call)));
            }
        }
        Summary own = failures.ofLibrary(call);
        if (runs.endings().isEmpty()) {
            return own.or(write);
        }
        Summary summary;
        if (!call.is(RUNS_ONCE)) {
            summary = runs.or(write).repeated();
        } else if (call.owner().equals("java/util/Optional") && call.name().equals("map")) {
            Summary emptied = failures.suppliesNull(call) ? runs.withResult(false) : Summary.NEVER;
            summary = runs.withResult(true).or(emptied).or(Summary.RETURNS);
        } else {
            // A map removes the key for which its function returns null, and then returns null too.
            boolean mayRemove = call.name().equals("computeIfPresent") && failures.suppliesNull(call);
            summary = runs.or(Summary.RETURNS).then(mayRemove ? write.withResult(null) : write);
        }
        if (call.is(RUNS_LATER)) {
            summary = summary.or(writingState(call).then(runs.filter(Summary.Ending::failsOnPurpose)));
        }
        Summary afterCallbacks = runs.then(own.filter(Summary.Ending::failsOnPurpose));
        summary = summary.or(afterCallbacks);
        return own.or(Catches.returnsFuture(call) ? summary.intoFuture() : summary);
    }

    private static Summary writingState(Call call) {
        return Summary.writing(Set.of(Written.STATE), call);
    }

    /** Whether a supplier gives the collector an existing collection, as in {@code toCollection(() -> booked)}. */
    private boolean collectsIntoState(Call call, Map<Integer, Set<Closure>> passed) {
        return call.is(COLLECTS)
                && passed.values().stream()
                        .flatMap(Set::stream)
                        .map(Closure::creation)
                        .filter(creation -> creation.instruction() instanceof InvokeDynamicInsnNode lambda
                                && lambda.desc.endsWith(")Ljava/util/function/Supplier;"))
                        .flatMap(supplier -> reach.targets((Call) supplier).stream())
                        .flatMap(Code::results)
                        .anyMatch(result -> !writes.targetsOf(result, List.of()).isEmpty());
    }

    private static boolean runsCallbacks(Call call) {
        return !Catches.isLazy(call)
                && !Failures.isHarmless(call)
                && (call.name().equals("orElseThrow") || !Failures.isAssertion(call.owner(), call.name()));
    }

    /** What a library's method passes to its callbacks. */
    private Operands elementsOf(@Nullable Call user) {
        return (position, path) -> user != null && Ownership.passesElements(user)
                ? writes.targetsOf(user.arguments().get(0), Ownership.fromContainer(path))
                : Set.of(Written.STATE);
    }

    /**
     * @param call the call that invokes the callback; null if a library does
     * @param parameters the values that the callback receives, without those that it has captured
     */
    private Summary ofCallback(Closure callback, @Nullable Call call, Operands parameters) {
        // A method reference can be its own receiver, as in a loop that wraps a callback.
        if (!runningCallbacks.add(callback)) {
            return Summary.RETURNS;
        }
        Summary summary = callback.creation() instanceof Call lambda
                ? ofLambda(lambda, callback.creator(), parameters)
                : ofObject(callback, call, parameters);
        runningCallbacks.remove(callback);
        return summary;
    }

    private Summary ofLambda(Call lambda, Invocation creator, Operands parameters) {
        int captured = Type.getArgumentCount(((InvokeDynamicInsnNode) lambda.instruction()).desc);
        // The first argument of a constructor is the new object.
        int first = lambda.name().equals("<init>") ? 1 : 0;
        return ofTarget(lambda, creator, (position, path) -> {
            if (position < first) {
                return Set.<Target>of();
            }
            return position - first < captured
                    ? writes.targetsOf(lambda.arguments().get(position - first), path)
                    : parameters.targetsOf(position - first - captured, path);
        });
    }

    private Summary ofObject(Closure object, @Nullable Call call, Operands parameters) {
        SourceValue self = new SourceValue(1, object.creation().instruction());
        Operands operands = (position, path) ->
                position == 0 ? writes.targetsOf(self, path) : parameters.targetsOf(position - 1, path);
        Summary summary = Summary.NEVER;
        for (Body body : callbacks.methodsOf(object, call).toList()) {
            summary = summary.or(calledWith(new Invocation(reach.code(body), body.owner(), Map.of()), operands));
        }
        return summary;
    }
}
