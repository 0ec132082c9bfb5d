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
import io.raftify.replication.bytecode.Walk;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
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
    record CommandCall(Call call, Command command, Set<Class<?>> caught, Search search) {

        /** The argument for the idempotency key; null if the command has none. */
        @Nullable SourceValue key() {
            Integer position = command.key();
            // Kotlin's method for default arguments is static, but also takes the receiver first.
            return position == null ? null : call.arguments().get(position + 1);
        }
    }

    /**
     * The code of the method in which a search began. Other entry points share its helpers, and what they pass does not count.
     *
     * @param steps those that the search has followed on its way to commands
     * @param runs whether that method can run an instruction at all
     */
    record Search(List<Step> steps, Predicate<Site> runs) {}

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
        Predicate<Step> isSkipped = isEnd.or(step -> isReviewed(step, kind, reach));
        Set<Step> steps =
                paths.allFrom(entry, isSkipped.or(each -> !commandsAt(each).isEmpty()));
        Search search = new Search(steps.stream().filter(isSkipped.negate()).toList(), runBy(entry, reach));
        List<CommandCall> found = new ArrayList<>();
        for (Step step : search.steps()) {
            if (step.from() instanceof Call call) {
                commandsAt(step).forEach(command -> found.add(new CommandCall(call, command, step.caught(), search)));
            }
        }
        return List.copyOf(found);
    }

    /** Whether that entry point can run an instruction. */
    static Predicate<Site> runBy(Signature entry, Reach reach) {
        Function<Site, Optional<Signature>> entries = reach.entriesTo(entry::equals, none -> false);
        return site -> entries.apply(site).isPresent();
    }

    static boolean isReviewed(Step step, Deterministic.Kind kind, Reach reach) {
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
        SourceValue key = found.key();
        if (key == null) {
            return true;
        }
        Predicate<Site> runs = found.search().runs();
        List<Site> origins =
                Walk.stream(reach.sources(key), each -> passedFor(each, runs)).toList();
        return !origins.isEmpty()
                && origins.stream().allMatch(each -> each.opcode() == Opcodes.ACONST_NULL || isPassedOn(each, runs));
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

    /** The sources of an argument in the callers that run. */
    private Stream<Site> passedFor(Site origin, Predicate<Site> runs) {
        if (!(origin.instruction() instanceof VarInsnNode argument)) {
            return Stream.empty();
        }
        return reach.callers(origin.code()).stream()
                .filter(runs)
                .flatMap(call -> reach.sources(call.arguments().get(argument.var)));
    }

    /** Whether the origin is an argument that only those callers pass. */
    private boolean isPassedOn(Site origin, Predicate<Site> runs) {
        Code method = origin.code();
        return origin.instruction() instanceof VarInsnNode
                && reach.isOnlyCalledDirectly(method.sites().get(0))
                && reach.callers(method).stream().filter(runs).noneMatch(Call::isLater);
    }

    /** The place of the call, for a finding that names the method in which the search began. */
    Finding.Place placeOf(CommandCall found, Signature entry) {
        return Findings.placeOf(found.command().bean(), found.call(), entry);
    }
}
