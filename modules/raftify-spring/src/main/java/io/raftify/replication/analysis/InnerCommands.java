package io.raftify.replication.analysis;

import io.raftify.replication.analysis.CallGraph.Node;
import io.raftify.replication.analysis.Summary.Lines;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What the application's code says about the exceptions of commands that run inside other ones. All members of one build get the same
 * answers. Thread-safe.
 *
 * @since 0.1.0
 */
@NullMarked
public final class InnerCommands {

    /** For an application whose code was not read. Every exception may then be an accident. */
    public static final InnerCommands UNREAD = new InnerCommands(null, Map.of());

    /** A command of one class of beans. */
    public record Key(Class<?> bean, Method method) {}

    /** @param failureAfterWrite describes how the command can fail on purpose after a write; null if it cannot */
    private record Facts(
            boolean mayWrite, boolean mayCatch, @Nullable String failureAfterWrite) {}

    /** The code of the commands that a bean inherits from raftify is not read. They check first. */
    private static final Facts OF_RAFTIFY = new Facts(true, true, null);

    private final @Nullable ThrownOnPurpose onPurpose;
    private final Map<Key, Facts> facts;

    private InnerCommands(@Nullable ThrownOnPurpose onPurpose, Map<Key, Facts> facts) {
        this.onPurpose = onPurpose;
        this.facts = facts;
    }

    /** @param complete whether the analysis has read all code that commands can run */
    static InnerCommands of(Reach reach, List<Command> commands, NestedAtomicRule rule, boolean complete) {
        Set<Node> catchers = reach.leadingTo(
                reach.sites().filter(site -> mayCatch(site, reach)).toList());
        Map<Key, Facts> facts = new HashMap<>();
        for (Command command : commands) {
            List<CallGraph.Body> bodies =
                    CommandPaths.bodiesOf(command.entry(), reach).toList();
            boolean unread = !complete || bodies.isEmpty();
            facts.put(
                    new Key(command.bean(), command.method()),
                    new Facts(
                            unread || rule.mayWrite(command),
                            unread || bodies.stream().anyMatch(catchers::contains),
                            rule.summaryOf(command)
                                    .failureAfterWrite()
                                    .map(Lines::describe)
                                    .orElse(null)));
        }
        return new InnerCommands(ThrownOnPurpose.of(reach), facts);
    }

    /** A library can take the exception of a callback, as Vavr's {@code Try} does. */
    private static boolean mayCatch(Site site, Reach reach) {
        return site.code().hasHandlers()
                || Catches.returnsFuture(site)
                || (site instanceof Call call
                        && !call.owner().startsWith("java/")
                        && reach.bodies(call).isEmpty()
                        && call.passed().stream().flatMap(reach::sources).anyMatch(Callbacks::isLambda));
    }

    /** Describes how the code of the command can fail on purpose after a write. The analysis can miss a write. */
    public Optional<String> failureAfterWrite(Key inner) {
        return Optional.ofNullable(facts.getOrDefault(inner, OF_RAFTIFY).failureAfterWrite());
    }

    /** False only if the application's code lets every exception leave the command. */
    public boolean mayCatch(Key outermost) {
        return facts.getOrDefault(outermost, OF_RAFTIFY).mayCatch();
    }

    /** Whether the command can write, and has not thrown the exception on purpose. */
    public boolean isAccidentOfWriter(Key inner, Throwable thrown) {
        if (onPurpose == null) {
            return true;
        }
        Throwable cause = thrown instanceof CompletionException ? thrown.getCause() : null;
        return facts.getOrDefault(inner, OF_RAFTIFY).mayWrite()
                && !onPurpose.test(
                        cause != null ? cause : thrown, inner.method().getDeclaringClass());
    }
}
