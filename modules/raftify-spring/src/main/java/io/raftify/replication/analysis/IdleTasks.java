package io.raftify.replication.analysis;

import io.raftify.asm.tree.AbstractInsnNode;
import io.raftify.replication.analysis.CallGraph.Body;
import io.raftify.replication.analysis.CallGraph.Instance;
import io.raftify.replication.analysis.CallGraph.Node;
import io.raftify.replication.analysis.CallGraph.Signature;
import io.raftify.replication.bytecode.Classes;
import io.raftify.replication.bytecode.Walk;
import java.io.Serializable;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.springframework.util.function.SingletonSupplier;

/**
 * Finds the code of tasks that are created but never run. A task is an object that implements {@link Runnable} or {@link Callable}.
 *
 * <p>The call graph assumes that a library runs every task that the code creates. The graph must keep that assumption, because it also
 * decides how entries replay. So only the findings ask this class.
 */
@NullMarked
final class IdleTasks {

    private static final Set<String> TASK_METHODS = Set.of("run()V", "call()Ljava/lang/Object;");

    /** No method of these types runs a task. {@link Thread} is an example of a type that does. */
    private static final Set<Class<?>> PASSIVE_TYPES =
            Set.of(Runnable.class, Callable.class, Object.class, Record.class, Serializable.class, Comparable.class);

    private static final Pattern TAKES_TASKS =
            Pattern.compile("\\S+ (invoke(All|Any)\\(|[^)]*Ljava/(lang/Runnable|util/concurrent/Callable);)");

    /** Outside the JDK, any method that takes a container may run the tasks in it. */
    private static final Pattern MAY_TAKE_TASKS = Pattern.compile(
            "(?!java/)\\S+ [^)]*Ljava/(lang/Iterable|util/\\S*?(Collection|List|Set|Map|Queue|Deque|Iterator|Stream));");

    private final Reach reach;
    private final SingletonSupplier<Set<AbstractInsnNode>> idle = SingletonSupplier.of(this::findIdleCode);

    IdleTasks(Reach reach) {
        this.reach = reach;
    }

    /** Whether only a task leads to the instruction, and no code can run that task. */
    boolean neverRuns(Site site) {
        return idle.obtain().contains(site.instruction());
    }

    private Set<AbstractInsnNode> findIdleCode() {
        if (reach.sites().map(Site::code).distinct().map(Code::signature).noneMatch(TASK_METHODS::contains)) {
            return Set.of();
        }
        List<Site> running = Walk.<Node>from(reach.entries(), this::successorsWithoutTasks).stream()
                .flatMap(node -> reach.sitesOf(node).stream())
                .toList();
        if (running.stream().anyMatch(site -> site instanceof Call call && mayHandOverTask(call))) {
            return Set.of();
        }
        Set<AbstractInsnNode> runs = running.stream().map(Site::instruction).collect(Collectors.toSet());
        return reach.sites()
                .map(Site::instruction)
                .filter(instruction -> !runs.contains(instruction))
                .collect(Collectors.toSet());
    }

    /** A call must lead to all of its targets here. {@link Reach} leads to those in anonymous classes only from their creation. */
    private Stream<Node> successorsWithoutTasks(Node node) {
        if (node instanceof Signature) {
            return reach.objects().graph().successors(node).stream();
        }
        if (node instanceof Instance object && hasOnlyPassiveLibraryTypes(object.type())) {
            return reach.successors(node).filter(next -> !isTaskMethod(next));
        }
        return reach.successors(node);
    }

    private boolean hasOnlyPassiveLibraryTypes(Class<?> type) {
        return Classes.withSupertypes(type)
                .allMatch(each ->
                        PASSIVE_TYPES.contains(each) || reach.applicationCode().contains(each));
    }

    private static boolean isTaskMethod(Node node) {
        return node instanceof Body body && TASK_METHODS.contains(body.method().name + body.method().desc);
    }

    /** Whether the call may pass a task to code that the analysis does not read. */
    private boolean mayHandOverTask(Call call) {
        if (reach.bodies(call).isEmpty()) {
            return call.is(TAKES_TASKS) || call.is(MAY_TAKE_TASKS);
        }
        // Another receiver of a virtual call may belong to a library.
        return call.isVirtual() && call.is(TAKES_TASKS);
    }
}
