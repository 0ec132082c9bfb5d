package io.raftify.replication.analysis;

import io.raftify.annotation.Deterministic;
import io.raftify.asm.Opcodes;
import io.raftify.asm.tree.VarInsnNode;
import io.raftify.asm.tree.analysis.SourceValue;
import io.raftify.replication.analysis.CallGraph.Access;
import io.raftify.replication.analysis.CallGraph.Body;
import io.raftify.replication.analysis.CallGraph.Instance;
import io.raftify.replication.analysis.CallGraph.Node;
import io.raftify.replication.analysis.CallGraph.Signature;
import io.raftify.replication.analysis.CommandPaths.Step;
import io.raftify.replication.bytecode.Classes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.util.LinkedMultiValueMap;
import org.springframework.util.MultiValueMap;

/** Finds the commands that a method calls, also through other methods. It does not look into those commands. */
@NullMarked
final class CommandCalls {

    /**
     * One way to a command.
     *
     * @param call the instruction in the source code that calls the command
     * @param caught the exceptions that the catches on that way take
     */
    record CommandCall(Call call, Command command, Set<Class<?>> caught) {}

    private static final Pattern VARIES = Pattern.compile(
            "java/util/UUID randomUUID|java/lang/System (currentTimeMillis|nanoTime)|java/time/\\w+ now");

    private final Reach reach;
    private final MultiValueMap<Node, Command> byBody = new LinkedMultiValueMap<>();
    private final CommandPaths paths;

    CommandCalls(Reach reach) {
        this.reach = reach;
        for (Command command : Command.allIn(reach)) {
            reach.files()
                    .code(command.method())
                    .forEach(code -> byBody.add(new Body(command.method().getDeclaringClass(), code.node()), command));
        }
        this.paths = new CommandPaths(reach, reach.leadingToNodes(byBody.keySet()));
    }

    /**
     * Searches from one method of a bean.
     *
     * @param kind the search skips the methods and the commands that suppress this kind of finding
     * @param isEnd the steps that the search skips besides
     */
    List<CommandCall> from(Signature entry, Deterministic.Kind kind, Predicate<Step> isEnd) {
        if (Reviews.cover(entry.owner(), kind)) {
            return List.of();
        }
        Predicate<Step> isSkipped = isEnd.or(step -> isReviewed(step, kind));
        List<CommandCall> found = new ArrayList<>();
        for (Step step :
                paths.allFrom(entry, isSkipped.or(each -> !commandsAt(each).isEmpty()))) {
            if (step.from() instanceof Call call && !isSkipped.test(step)) {
                commandsAt(step).forEach(command -> found.add(new CommandCall(call, command, step.caught())));
            }
        }
        return List.copyOf(found);
    }

    private boolean isReviewed(Step step, Deterministic.Kind kind) {
        Node method = step.node() instanceof CallGraph.Callback callback ? callback.creator() : step.node();
        return method instanceof Body body && reach.isReviewed(reach.code(body), kind);
    }

    private List<Command> commandsAt(Step step) {
        if (step.from() == null) {
            return List.of();
        }
        return byBody.getOrDefault(step.node(), List.of()).stream()
                .filter(command -> step.receiver().isAssignableFrom(command.bean()))
                .toList();
    }

    /** Whether the command has no idempotency key, or the call can only pass {@code null} for it. */
    boolean lacksKey(CommandCall found) {
        SourceValue key = keyOf(found);
        if (key == null) {
            return true;
        }
        List<Site> origins = new Trace(reach, key).origins(none -> false);
        return !origins.isEmpty()
                && origins.stream().allMatch(origin -> origin.opcode() == Opcodes.ACONST_NULL || isPassedOn(origin));
    }

    /** Whether two calls with the same input count as two commands. */
    boolean lacksStableKey(CommandCall found) {
        return lacksKey(found) || hasVaryingKey(found);
    }

    /** Whether the step may run later or on another thread, as an object's method, a lambda or an {@code @Async} method may. */
    static boolean mayRunElsewhere(Step step) {
        if (step.node() instanceof Instance || step.node() instanceof Access) {
            return true;
        }
        if (step.from() instanceof Call call && call.isLater() && !Program.runsAtOnce(call)) {
            return true;
        }
        return behindProxy(step).anyMatch(BeanMethod::isAsync);
    }

    /** The method of the step, unless it is called on {@code this}. */
    static Stream<BeanMethod> behindProxy(Step step) {
        if (!(step.node() instanceof Body body)
                || (step.from() instanceof Call call && call.code().isThis(call.receiver()))) {
            return Stream.empty();
        }
        Class<?> bean = body.owner().isAssignableFrom(step.receiver()) ? step.receiver() : body.owner();
        return Classes.declared(body.owner(), body.method().name + body.method().desc)
                .map(method -> new BeanMethod(bean, method));
    }

    /** A trace continues from an argument to the callers, unless the value can also come from outside. */
    private boolean isPassedOn(Site origin) {
        Code method = origin.code();
        return origin.instruction() instanceof VarInsnNode
                && reach.isOnlyCalledDirectly(method.sites().get(0))
                && reach.callers(method).stream().noneMatch(Call::isLater);
    }

    /** Whether the key is made from a random id or from the time, so that it is another one in each call. */
    private boolean hasVaryingKey(CommandCall found) {
        SourceValue key = keyOf(found);
        return key != null
                && new Trace(reach, key)
                        .originsBy(Call::arguments).stream()
                                .anyMatch(origin -> origin instanceof Call call && call.is(VARIES));
    }

    private static @Nullable SourceValue keyOf(CommandCall found) {
        Integer position = found.command().key();
        // Kotlin's method for default arguments is static, but also takes the receiver first.
        return position == null ? null : found.call().arguments().get(position + 1);
    }

    /** The place of the call, for a finding that names the method in which the search began. */
    Finding.Place placeOf(CommandCall found, Signature entry) {
        return Findings.placeOf(found.command().bean(), found.call(), entry);
    }
}
