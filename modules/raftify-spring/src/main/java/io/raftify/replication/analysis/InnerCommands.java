package io.raftify.replication.analysis;

import io.raftify.annotation.Deterministic;
import io.raftify.replication.analysis.CallGraph.Body;
import io.raftify.replication.analysis.Summary.Lines;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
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
    public static final InnerCommands UNREAD = new InnerCommands(null, null, Map.of());

    /** A command of one class of beans. */
    public record Key(Class<?> bean, Method method) {}

    /**
     * @param failureAfterWrite describes how the command can fail on purpose after a write; null if it cannot
     * @param reviewed whether each of its exceptions on purpose may be caught
     * @param joinsAfterWrite whether it can wait for a future after a write
     * @param excused the inner commands for which {@code @Deterministic} accepts such a failure, if this is the outermost command
     */
    private record Facts(
            boolean mayWrite,
            @Nullable String failureAfterWrite,
            boolean reviewed,
            boolean joinsAfterWrite,
            Set<Key> excused) {}

    /** The commands that a bean inherits from raftify check first. */
    private static final Facts OF_RAFTIFY = new Facts(true, null, true, true, Set.of());

    private final @Nullable ThrownOnPurpose onPurpose;
    private final @Nullable UnseenCode unseen;
    private final Map<Key, Facts> facts;

    private InnerCommands(@Nullable ThrownOnPurpose onPurpose, @Nullable UnseenCode unseen, Map<Key, Facts> facts) {
        this.unseen = unseen;
        this.onPurpose = onPurpose;
        this.facts = facts;
    }

    /** @param complete whether the analysis has read all code that commands can run */
    static InnerCommands of(
            Reach reach, List<Command> commands, Summaries summaries, NestedAtomicRule rule, boolean complete) {
        boolean hasExcuses = reach.sites().map(Site::code).distinct().anyMatch(InnerCommands::isExcused);
        Map<Key, Facts> facts = new HashMap<>();
        for (Command command : commands) {
            List<Body> bodies = CommandPaths.bodiesOf(command.entry(), reach).toList();
            Summary summary = rule.summaryOf(command);
            boolean mayWrite = !complete || rule.mayWrite(command);
            boolean reviewed = bodies.stream().map(reach::code).anyMatch(InnerCommands::isExcused);
            Optional<String> failure = bodies.isEmpty()
                    ? Optional.of("its code could not be analyzed")
                    : summary.failureAfterWrite().filter(unused -> !reviewed).map(Lines::describe);
            Set<Key> excused = hasExcuses
                    ? rule.excusedIn(command).stream().map(InnerCommands::keyOf).collect(Collectors.toSet())
                    : Set.of();
            boolean joins = summary.find(InnerCommands::joinsAfterWrite).isPresent();
            facts.put(
                    keyOf(command),
                    new Facts(mayWrite || bodies.isEmpty(), failure.orElse(null), reviewed, joins, excused));
        }
        return new InnerCommands(ThrownOnPurpose.of(reach), UnseenCode.of(reach, summaries), facts);
    }

    private static boolean joinsAfterWrite(Summary.Ending ending) {
        return ending.written() == Summary.Written.STATE
                && ending.failure() != null
                && ending.failure().type() == CompletionException.class;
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
        if (onPurpose == null || unseen == null) {
            return Optional.of("its code could not be analyzed");
        }
        Facts known = facts.getOrDefault(inner, OF_RAFTIFY);
        if (!known.mayWrite()) {
            return Optional.empty();
        }
        Throwable cause = thrown instanceof CompletionException && !known.joinsAfterWrite() ? thrown.getCause() : null;
        Throwable refusal = cause != null ? cause : thrown;
        if (!onPurpose.test(refusal, inner.method().getDeclaringClass())) {
            return Optional.of("it can write, and has not thrown that exception on purpose");
        }
        if (facts.getOrDefault(outermost, OF_RAFTIFY).excused().contains(inner)) {
            return Optional.empty();
        }
        if (known.failureAfterWrite() == null && !known.reviewed() && unseen.hasThrown(refusal, inner.method())) {
            return Optional.of(
                    "it can write, and the exception is from a method that a library has called, such as compareTo");
        }
        return Optional.ofNullable(known.failureAfterWrite());
    }
}
