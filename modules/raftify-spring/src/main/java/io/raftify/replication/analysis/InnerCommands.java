package io.raftify.replication.analysis;

import io.raftify.annotation.Deterministic;
import io.raftify.replication.analysis.CallGraph.Body;
import io.raftify.replication.analysis.CallGraph.Node;
import io.raftify.replication.analysis.Summary.Lines;
import io.raftify.replication.bytecode.ApplicationCode;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a command that has thrown inside another one may have left a part of its changes. The decision depends only on the
 * application's code and the exception, so all members of one build agree. Thread-safe.
 *
 * @since 0.1.0
 */
@NullMarked
public final class InnerCommands {

    /** For an application whose code was not read. Every exception may then follow a write. */
    public static final InnerCommands UNREAD = new InnerCommands(null, Map.of());

    /** A command of one class of beans. */
    public record Key(Class<?> bean, Method method) {}

    /**
     * @param failureAfterWrite describes how the command can fail on purpose after a write; null if it cannot
     * @param excused the inner commands for which {@code @Deterministic} accepts such a failure, if this is the outermost command
     */
    private record Facts(boolean mayWrite, @Nullable String failureAfterWrite, Set<Key> excused) {}

    /** The commands that a bean inherits from raftify check first. */
    private static final Facts OF_RAFTIFY = new Facts(true, null, Set.of());

    private final @Nullable ThrownOnPurpose onPurpose;
    private final Map<Key, Facts> facts;

    private InnerCommands(@Nullable ThrownOnPurpose onPurpose, Map<Key, Facts> facts) {
        this.onPurpose = onPurpose;
        this.facts = facts;
    }

    /** @param complete whether the analysis has read all code that commands can run */
    static InnerCommands of(
            Reach reach, List<Command> commands, StateWrites writes, NestedAtomicRule rule, boolean complete) {
        Set<Node> writers =
                reach.leadingTo(reach.sites().filter(writes::mayWrite).toList());
        boolean hasExcuses = reach.sites().map(Site::code).distinct().anyMatch(InnerCommands::isExcused);
        Map<Key, Facts> facts = new HashMap<>();
        for (Command command : commands) {
            List<Body> bodies = CommandPaths.bodiesOf(command.entry(), reach).toList();
            Summary summary = rule.summaryOf(command);
            boolean mayWrite =
                    !complete || summary.write().isPresent() || bodies.stream().anyMatch(writers::contains);
            Optional<String> failure = bodies.isEmpty()
                    ? Optional.of("its code could not be analyzed")
                    : summary.failureAfterWrite()
                            .filter(unused -> bodies.stream().map(reach::code).noneMatch(InnerCommands::isExcused))
                            .map(Lines::describe);
            Set<Key> excused = hasExcuses
                    ? rule.excusedIn(command).stream().map(InnerCommands::keyOf).collect(Collectors.toSet())
                    : Set.of();
            facts.put(keyOf(command), new Facts(mayWrite || bodies.isEmpty(), failure.orElse(null), excused));
        }
        Set<String> generatedChecks = reach.calls()
                .filter(Failures::isGeneratedNullCheck)
                .map(ThrownOnPurpose::keyOf)
                .collect(Collectors.toSet());
        ApplicationCode code = reach.applicationCode();
        return new InnerCommands(new ThrownOnPurpose(code, generatedChecks), facts);
    }

    private static boolean isExcused(Code method) {
        return method.isReviewedByName(Deterministic.Kind.ATOMIC);
    }

    private static Key keyOf(Command command) {
        return new Key(command.bean(), command.method());
    }

    /**
     * Says why the inner command may have left changes, as a clause about it. Empty if the outer command may catch the exception.
     *
     * @param outermost the command of the log entry
     */
    public Optional<String> mayHaveLeftChanges(Key outermost, Key inner, Throwable thrown) {
        if (onPurpose == null) {
            return Optional.of("its code could not be analyzed");
        }
        Facts known = facts.getOrDefault(inner, OF_RAFTIFY);
        if (!known.mayWrite()) {
            return Optional.empty();
        }
        if (!onPurpose.test(thrown, inner.method().getDeclaringClass())) {
            return Optional.of("it can write, and has not thrown that exception on purpose");
        }
        boolean excused = facts.getOrDefault(outermost, OF_RAFTIFY).excused().contains(inner);
        return excused ? Optional.empty() : Optional.ofNullable(known.failureAfterWrite());
    }
}
