package io.raftify.replication.analysis;

import io.raftify.replication.analysis.CallGraph.Body;
import io.raftify.replication.analysis.CallGraph.Node;
import io.raftify.replication.analysis.CallGraph.Signature;
import io.raftify.replication.bytecode.ApplicationCode;
import io.raftify.replication.bytecode.Classes;
import io.raftify.replication.bytecode.Walk;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Finds out whether a method of a bean can lead to certain other methods. It skips code that it cannot read. Not thread-safe.
 *
 * <p>A whole call graph is expensive if the method runs a large library. {@link RelevantClasses} is expensive if the bean merely names
 * one. So the search tries the whole graph first, and needs the relevant classes only if that graph is too large.
 */
@NullMarked
public final class CallSearch {

    /**
     * The containers in which beans are injected. Any other one may load its elements when it is read, also behind a wrapper of the JDK.
     * The beans in those are found by their type.
     */
    private static final Pattern SAFE_CONTAINERS = Pattern.compile(
            "\\[.*|java\\.util\\.(Optional|ArrayList|(Linked)?Hash(Map|Set)|ImmutableCollections\\$(List|Set|Map)\\w+)");

    /** All whole graphs share this budget, so that twenty jobs with one library do not pay for it twenty times. */
    private static final int METHODS_OF_ALL_GRAPHS = 2_000;

    /** A graph this small is tried even after the budget is spent. */
    private static final int METHODS_OF_A_SMALL_GRAPH = 100;

    private final Collaborators collaborators;
    private final RelevantClasses relevant;
    private int remainingMethods = METHODS_OF_ALL_GRAPHS;

    /**
     * Prepares the search.
     *
     * @param beans the classes whose methods will be searched
     * @param wanted the methods to look for
     * @param ownForm the interface of beans that serialize themselves
     */
    public CallSearch(
            ClassFiles files,
            Application application,
            Collection<Class<?>> beans,
            Collection<Method> wanted,
            Class<?> ownForm) {
        ApplicationCode code = new ApplicationCode(Stream.concat(application.replicatedTypes().stream(), beans.stream())
                .toList());
        StateFields state = new StateFields(application.replicatedBeans(), code, ownForm);
        this.collaborators = new Collaborators(files.open(), application, code, state, unread -> {}, SAFE_CONTAINERS);
        this.relevant = new RelevantClasses(collaborators, beans, wanted);
    }

    /** Returns a test for the wanted methods that can run when this method is called on that bean. */
    public Predicate<Method> from(Class<?> bean, Method method) {
        List<Signature> entry = List.of(CallGraph.signatureOf(bean, method));
        CallGraph graph = follow(entry).graph();
        Set<Node> reached = Walk.from(entry, node -> graph.successors(node).stream());
        return wanted -> reached.stream().anyMatch(node -> standsFor(node, wanted));
    }

    /** The code of these methods of beans, without the parts that cannot lead to a wanted method. */
    Reach reachOf(List<Signature> entries) {
        return new Reach(collaborators, follow(entries), entries);
    }

    private HeldObjects follow(List<Signature> entries) {
        if (!entries.stream().map(Signature::owner).allMatch(relevant::hasExamined)) {
            try {
                return followAll(entries);
            } catch (RuntimeException | LinkageError tooLargeOrUnreadable) {
                // If the unreadable code is relevant, the restricted graph throws the same exception.
                entries.stream().map(Signature::owner).distinct().forEach(relevant::examine);
            }
        }
        return collaborators.follow(entries, graph -> graph.restrictTo(relevant::contains));
    }

    private HeldObjects followAll(List<Signature> entries) {
        int limit = Math.max(remainingMethods, METHODS_OF_A_SMALL_GRAPH);
        // A graph that fails has spent its limit.
        remainingMethods = 0;
        HeldObjects whole = collaborators.follow(entries, graph -> graph.limitTo(limit));
        remainingMethods = limit - whole.graph().methodCount();
        return whole;
    }

    /** The graph has the bodies of the application's methods, and only the calls of a library's. */
    private static boolean standsFor(Node node, Method method) {
        if (node instanceof Body body) {
            return is(method, body.owner(), body.method().name + body.method().desc);
        }
        return node instanceof Signature call && is(method, call.owner(), call.name() + call.descriptor());
    }

    private static boolean is(Method method, Class<?> owner, String signature) {
        return method.getDeclaringClass() == owner && Classes.signature(method).equals(signature);
    }
}
