package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.asm.tree.AbstractInsnNode;
import io.raftify.replication.analysis.CallGraph.Access;
import io.raftify.replication.analysis.CallGraph.Body;
import io.raftify.replication.analysis.CallGraph.Instance;
import io.raftify.replication.analysis.CommandPaths.Step;
import io.raftify.replication.bytecode.ValueSources;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Tells a callback that is handed off from one that runs inside the call which takes it. Unlike {@link CommandCalls#mayRunElsewhere}, it
 * assumes that a library runs a callback at once, unless the class or the name of the method says otherwise.
 */
@NullMarked
final class HandOffs {

    private static final int MAX_HELPERS = 8;

    /** These calls keep a callback, run it on another thread, or take its exception. */
    private static final Pattern TAKES_OVER = Pattern.compile("java/util/concurrent/|java/lang/Thread"
            + "|reactor/|io/reactivex/|io/vavr/|kotlinx/coroutines/|kotlin/concurrent/"
            + "|\\S+(Executor|Scheduler|CircuitBreaker)\\w* "
            + "|\\S+ (<init>|add|put|offer|push|of|asList|set|register|subscribe|submit|schedule|wrap|decorate|lazy)"
            + "|\\S+ (on[A-Z]|\\w+Async)");

    private final Reach reach;

    HandOffs(Reach reach) {
        this.reach = reach;
    }

    boolean isAt(Step step) {
        Site from = step.from();
        if (from == null) {
            return false;
        }
        if (step.node() instanceof Instance instance) {
            // Nothing shows which methods of a named class a library calls.
            return !instance.type().isAnonymousClass() || !stays(from, 0);
        }
        return step.node() instanceof Access
                || (from instanceof Call call && call.isLater() && !Program.runsAtOnce(call) && !stays(call, 0))
                || isAsync(step);
    }

    private static boolean isAsync(Step step) {
        return CommandCalls.behindProxy(step).anyMatch(BeanMethod::isAsync);
    }

    private boolean stays(Site callback, int depth) {
        return staysIn(callback.code(), callback.instruction()::equals, depth);
    }

    private boolean staysIn(Code method, Predicate<AbstractInsnNode> isCallback, int depth) {
        return depth < MAX_HELPERS && method.acceptsAllUses(isCallback, (user, operand) -> runs(user, operand, depth));
    }

    private boolean runs(Site user, int operand, int depth) {
        if (!(user instanceof Call call)) {
            return !user.isAssignment() && user.opcode() != Opcodes.AASTORE && user.opcode() != Opcodes.ARETURN;
        }
        boolean wraps = call.isLater() || Catches.isLazy(call);
        if (wraps && !stays(call, depth + 1)) {
            return false;
        }
        if (operand == 0 && !call.isStatic()) {
            return !call.name().equals("start");
        }
        List<Body> helpers = reach.bodies(call);
        if (helpers.isEmpty()) {
            return !call.is(TAKES_OVER);
        }
        return helpers.stream()
                .allMatch(helper -> !isAsync(new Step(helper, helper.owner(), Set.of(), call))
                        && staysIn(reach.code(helper), ValueSources.argument(operand), depth + 1));
    }
}
