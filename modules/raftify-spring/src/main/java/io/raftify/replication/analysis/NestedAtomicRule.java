package io.raftify.replication.analysis;

import io.raftify.annotation.Deterministic;
import io.raftify.asm.Type;
import io.raftify.asm.tree.FieldInsnNode;
import io.raftify.asm.tree.VarInsnNode;
import io.raftify.asm.tree.analysis.SourceValue;
import io.raftify.replication.analysis.Application.Atomicity;
import io.raftify.replication.analysis.CallGraph.Node;
import io.raftify.replication.analysis.CommandPaths.Step;
import io.raftify.replication.analysis.Summary.Failure;
import io.raftify.replication.analysis.Summary.Lines;
import io.raftify.replication.analysis.Summary.Written;
import io.raftify.replication.bytecode.Classes;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.springframework.util.LinkedMultiValueMap;
import org.springframework.util.MultiValueMap;

/**
 * Finds a command that calls another one, where the outcome would not be what the inner one declares. Only the outermost command is
 * rolled back, and then as a whole.
 */
@NullMarked
final class NestedAtomicRule {

    /** The causes, from the one that is reported first if a pair of commands has several. */
    private static final List<Cause> PRECEDENCE =
            List.of(Cause.CAUGHT_AFTER_WRITE, Cause.CAUGHT_ON_THIS, Cause.NESTED_ATOMIC, Cause.NESTED_KEEPING);

    /** @param reason what the inner command can do, with its lines */
    private record Mistake(Cause cause, Site call, String reason) {}

    private final Reach reach;
    private final Summaries summaries;
    private final MultiValueMap<Node, Command> byBody = new LinkedMultiValueMap<>();
    private final Map<Command, Summary> nested = new HashMap<>();
    private final CommandPaths paths;
    private final Set<Node> writers;

    /** For each node that can lead to a command which writes and keeps its changes, one such command. */
    private final Map<Node, Command> reachedKeepers = new HashMap<>();

    NestedAtomicRule(Reach reach, List<Command> commands, StateWrites writes, Summaries summaries) {
        this.writers = reach.leadingTo(reach.sites().filter(writes::mayWrite).toList());
        this.reach = reach;
        this.summaries = summaries;
        for (Command command : commands) {
            CommandPaths.bodiesOf(command.entry(), reach).forEach(body -> byBody.add(body, command));
        }
        this.paths = new CommandPaths(reach, reach.leadingToNodes(byBody.keySet()));
        for (Command command : commands) {
            if (command.atomicity() == Atomicity.KEEPS
                    && summaryOf(command).write().isPresent()) {
                List<Node> bodies = CommandPaths.bodiesOf(command.entry(), reach)
                        .map(Node.class::cast)
                        .toList();
                reach.leadingToNodes(bodies).forEach(node -> reachedKeepers.putIfAbsent(node, command));
            }
        }
    }

    /** Adds at most one finding for each command that the outer one calls. */
    void check(Command outer, Findings findings) {
        Map<Command, Mistake> found = new LinkedHashMap<>();
        BinaryOperator<Mistake> first =
                BinaryOperator.minBy(Comparator.comparing(each -> PRECEDENCE.indexOf(each.cause())));
        for (Step step : paths.from(outer.entry(), each -> endsSearch(each, outer))) {
            for (Command inner : commandsAt(step)) {
                if (step.from() != null && !isReviewed(inner)) {
                    mistakeIn(outer, inner, step.from(), step.caught())
                            .ifPresent(mistake -> found.merge(inner, mistake, first));
                }
            }
        }
        found.forEach((inner, mistake) -> findings.add(
                mistake.cause(),
                mistake.call(),
                outer.entry(),
                inner.describe() + " inside " + outer.describe() + "; " + mistake.reason()));
    }

    /** Says how format level 5 changes the outcome of a command through the commands that it calls, with one clause for each cause. */
    List<String> changesAtLevel5(Command outer) {
        Optional<String> undone = CommandPaths.bodiesOf(outer.entry(), reach)
                .filter(body -> outer.atomicity() == Atomicity.DEFAULT)
                .flatMap(body -> Stream.ofNullable(reachedKeepers.get(body)))
                .findFirst()
                .map(inner ->
                        "its rollback would undo the changes of " + inner.describe() + ", which states atomic = false");
        Optional<String> caught = paths.allFrom(outer.entry(), this::hasOwnRow).stream()
                .filter(step -> !step.caught().isEmpty())
                .flatMap(step -> commandsAt(step).stream()
                        .flatMap(inner ->
                                changedCatch(outer, inner, step, Objects.requireNonNull(step.from())).stream()))
                .findFirst();
        return Stream.concat(undone.stream(), caught.stream()).toList();
    }

    /** An atomic command is listed for its own catches. Behind a proxy, its summary stands for the commands that it calls. */
    private boolean hasOwnRow(Step step) {
        Site call = step.from();
        return call != null
                && commandsAt(step).stream()
                        .anyMatch(inner -> inner.atomicity() != Atomicity.KEEPS && !isOnThis(call, inner));
    }

    private Optional<String> changedCatch(Command outer, Command inner, Step step, Site call) {
        Summary summary = summaryOf(inner);
        boolean half = summary.failureAfterWrite().isPresent();
        String clause = "it catches an exception of " + inner.describe() + ", called at " + call.place();
        if (isOnThis(call, inner)) {
            boolean listed = half
                    && outer.atomicity() == Atomicity.DEFAULT
                    && summary.failuresOnPurpose().anyMatch(failure -> isTaken(failure, step.caught()));
            return listed ? Optional.of(clause + ", which can fail after a write") : Optional.empty();
        }
        if (!mayWrite(inner)) {
            return Optional.empty();
        }
        return summary.find(ending -> ending.failure() != null
                        && (half || !ending.failsOnPurpose())
                        && isTaken(ending.failure(), step.caught()))
                .map(lines -> clause + ", and at level 5 an exception from " + Lines.placeOf(lines.failure())
                        + " fails it despite the catch");
    }

    /** False only if the code of the command certainly writes nothing. */
    boolean mayWrite(Command command) {
        return summaryOf(command).write().isPresent()
                || CommandPaths.bodiesOf(command.entry(), reach).anyMatch(writers::contains);
    }

    Summary summaryOf(Command inner) {
        return nested.computeIfAbsent(inner, unused -> summaries.ofNested(inner.entry()));
    }

    /** An inner command has its own check. Of several nested commands that keep their changes, each one needs to become atomic. */
    private boolean endsSearch(Step step, Command outer) {
        return commandsAt(step).stream()
                .anyMatch(inner -> outer.atomicity() != Atomicity.KEEPS || inner.atomicity() != Atomicity.KEEPS);
    }

    private boolean isReviewed(Command inner) {
        return CommandPaths.bodiesOf(inner.entry(), reach)
                .anyMatch(body -> reach.code(body).isReviewed(Deterministic.Kind.ATOMIC));
    }

    private Optional<Mistake> mistakeIn(Command outer, Command inner, Site call, Set<Class<?>> caught) {
        Summary summary = summaryOf(inner);
        Optional<String> half = summary.failureAfterWrite().map(Lines::describe);
        if (half.isPresent() && summary.failuresOnPurpose().anyMatch(failure -> isTaken(failure, caught))) {
            return half.map(reason -> new Mistake(Cause.CAUGHT_AFTER_WRITE, call, reason));
        }
        Optional<String> accident = summary.find(ending -> ending.written() == Written.STATE
                        && ending.failure() != null
                        && isTaken(ending.failure(), caught))
                .map(lines -> "it can write at " + Lines.placeOf(lines.write()) + " and then throw at "
                        + Lines.placeOf(lines.failure()));
        if (accident.isPresent() && isOnThis(call, inner)) {
            return accident.map(reason -> new Mistake(Cause.CAUGHT_ON_THIS, call, reason));
        }
        boolean outerKeeps = outer.atomicity() == Atomicity.KEEPS;
        if (outerKeeps == (inner.atomicity() == Atomicity.KEEPS)) {
            return Optional.empty();
        }
        return outerKeeps
                ? half.or(() -> accident).map(reason -> new Mistake(Cause.NESTED_ATOMIC, call, reason))
                : summary.write()
                        .map(lines -> new Mistake(
                                Cause.NESTED_KEEPING, call, "it can write at " + Lines.placeOf(lines.write())));
    }

    /** A future wraps its failure when it is joined. */
    private boolean isTaken(Failure failure, Set<Class<?>> caught) {
        return caught.stream()
                .anyMatch(taken -> Failures.mayBeTaken(failure, taken, reach)
                        || taken.getPackageName().equals("java.util.concurrent"));
    }

    /** Whether the receiver can be the bean itself instead of its proxy, also in a helper that was given {@code this}. */
    private boolean isOnThis(Site site, Command inner) {
        return site instanceof Call call
                && !call.arguments().isEmpty()
                && (isLocalInBean(call, inner)
                        || new Trace(reach, call.receiver())
                                .origins(_ -> false).stream()
                                        .anyMatch(origin -> isInBean(origin, inner) && isThis(origin)));
    }

    private static boolean isThis(Site origin) {
        return origin.code().isThis(new SourceValue(1, origin.instruction()));
    }

    /** A proxy comes from a field or a lookup. A lambda or an inner class has {@code this} as an argument or in a generated field. */
    private boolean isLocalInBean(Call call, Command inner) {
        String caller = call.code().owner().name + "$";
        return Classes.withSupertypes(inner.bean())
                        .anyMatch(type -> caller.startsWith(Type.getInternalName(type) + "$"))
                && reach.sources(call.arguments().get(0))
                        .allMatch(source -> source.instruction() instanceof VarInsnNode
                                || (source.instruction() instanceof FieldInsnNode field
                                        && field.name.startsWith("this$")));
    }

    private static boolean isInBean(Site site, Command inner) {
        return Classes.withSupertypes(inner.bean())
                .map(Type::getInternalName)
                .anyMatch(site.code().owner().name::equals);
    }

    private List<Command> commandsAt(Step step) {
        if (step.from() == null) {
            return List.of();
        }
        return byBody.getOrDefault(step.node(), List.of()).stream()
                .filter(command -> step.receiver().isAssignableFrom(command.bean()))
                .toList();
    }
}
