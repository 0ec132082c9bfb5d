package io.raftify.replication.analysis;

import io.raftify.annotation.Deterministic;
import io.raftify.asm.Opcodes;
import io.raftify.asm.tree.VarInsnNode;
import io.raftify.asm.tree.analysis.SourceValue;
import io.raftify.replication.analysis.CallGraph.Body;
import io.raftify.replication.analysis.CallGraph.Node;
import io.raftify.replication.analysis.CallGraph.Signature;
import io.raftify.replication.analysis.CommandPaths.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.util.LinkedMultiValueMap;
import org.springframework.util.MultiValueMap;

/** Finds the commands that a method calls, also through other methods. It does not look into those commands. */
@NullMarked
final class CommandCalls {

    /** @param call the instruction in the source code that calls the command */
    record CommandCall(Call call, Command command) {}

    private static final Pattern RANDOM_ID = Pattern.compile("java/util/UUID randomUUID");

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
                commandsAt(step).forEach(command -> found.add(new CommandCall(call, command)));
            }
        }
        return found;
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

    /** A trace continues from an argument to the callers, unless the value can also come from outside. */
    private boolean isPassedOn(Site origin) {
        Code method = origin.code();
        return origin.instruction() instanceof VarInsnNode
                && reach.isOnlyCalledDirectly(method.sites().get(0))
                && reach.callers(method).stream().noneMatch(Call::isLater);
    }

    /** Whether the key is made from a random id, so that it is another one in each call. */
    boolean hasRandomKey(CommandCall found) {
        SourceValue key = keyOf(found);
        return key != null
                && new Trace(reach, key)
                        .originsBy(Call::arguments).stream()
                                .anyMatch(origin -> origin instanceof Call call && call.is(RANDOM_ID));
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
