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

/** Finds out whether a method of a bean can lead to certain other methods. It skips code that it cannot read. Not thread-safe. */
@NullMarked
public final class CallSearch {

    /**
     * The containers in which beans are injected. Any other one may load its elements when it is read, also behind a wrapper of the JDK.
     * The beans in those are found by their type.
     */
    private static final Pattern SAFE_CONTAINERS = Pattern.compile(
            "\\[.*|java\\.util\\.(Optional|ArrayList|(Linked)?Hash(Map|Set)|ImmutableCollections\\$(List|Set|Map)\\w+)");

    private final Collaborators collaborators;
    private final RelevantClasses relevant;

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
        this.relevant = RelevantClasses.find(collaborators, beans, wanted);
    }

    /** Returns a test for the wanted methods that can run when this method is called on that bean. */
    public Predicate<Method> from(Class<?> bean, Method method) {
        List<Signature> entry = List.of(CallGraph.signatureOf(bean, method));
        CallGraph graph = collaborators.follow(entry, relevant::contains).graph();
        Set<Node> reached = Walk.from(entry, node -> graph.successors(node).stream());
        return wanted -> reached.stream().anyMatch(node -> standsFor(node, wanted));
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
