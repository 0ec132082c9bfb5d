package io.raftify.replication.analysis;

import io.raftify.replication.analysis.CallGraph.Signature;
import io.raftify.replication.analysis.CommandCalls.CommandCall;
import io.raftify.replication.analysis.CommandPaths.Step;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.springframework.core.annotation.MergedAnnotation;

/** Checks the listeners of commands' events. Such an event arrives on every member, without a transaction, and it can be missed. */
@NullMarked
final class ListenerRule {

    private static final String TRANSACTIONAL = "org.springframework.transaction.event.TransactionalEventListener";

    private final Reach commands;
    private final List<Finding> found = new ArrayList<>();

    ListenerRule(Reach commands) {
        this.commands = commands;
    }

    /** @param source follows the code of the listeners */
    List<Finding> check(Collaborators source) {
        PublishedEvents published = new PublishedEvents(commands);
        if (published.isEmpty()) {
            return found;
        }
        List<Listener> all = Listener.allIn(commands.application(), commands.applicationCode());
        // The value is the replicated bean under which a finding is listed.
        Map<BeanMethod, Class<?>> listeners = new LinkedHashMap<>();
        for (Listener listener : all) {
            for (Class<?> event : listener.events()) {
                published.publisherOf(event).ifPresent(publisher -> {
                    Class<?> bean = commands.beanThatRuns(publisher);
                    listeners.putIfAbsent(listener.method(), bean);
                    checkTransaction(listener.method(), event, bean);
                });
            }
        }
        if (!listeners.isEmpty()) {
            Reach reach = source.reachOf(
                    listeners.keySet().stream().map(BeanMethod::entry).toList());
            CommandCalls calls = new CommandCalls(reach);
            listeners.keySet().forEach(listener -> checkCommands(listener, calls, reach));
            if (!Listener.handleResync(all, commands.application(), commands.files())) {
                checkCaches(listeners, reach);
            }
        }
        return found;
    }

    private void checkTransaction(BeanMethod listener, Class<?> event, Class<?> bean) {
        MergedAnnotation<?> transactional = listener.annotation(TRANSACTIONAL);
        if (transactional.isPresent() && !transactional.getBoolean("fallbackExecution")) {
            Cause cause = Cause.TRANSACTIONAL_LISTENER;
            listener.place(bean, cause.kind(), commands.files())
                    .ifPresent(place -> found.add(new Finding(place, cause.problem(event.getSimpleName()))));
        }
    }

    /** The listener's own thread may send no command. Another thread may, if only one member does so, or all use the same key. */
    private void checkCommands(BeanMethod listener, CommandCalls calls, Reach reach) {
        Cause cause = Cause.COMMAND_IN_LISTENER;
        Stream<CommandCall> rejected =
                calls.from(listener.entry(), cause.kind(), CommandCalls::mayRunElsewhere).stream();
        Stream<CommandCall> repeated =
                calls.from(listener.entry(), cause.kind(), ListenerRule::runsOnOneMember).stream()
                        .filter(call -> calls.lacksKey(call) || new VaryingKeys(reach).differsBetweenMembers(call));
        Stream.concat(rejected, repeated)
                .forEach(call -> found.add(new Finding(
                        calls.placeOf(call, listener.entry()),
                        cause.problem(call.command().describe()))));
    }

    private static boolean runsOnOneMember(Step step) {
        return CommandCalls.behindProxy(step)
                .anyMatch(method -> method.annotation(BeanMethod.LEADER_ONLY).isPresent());
    }

    private void checkCaches(Map<BeanMethod, Class<?>> listeners, Reach reach) {
        Cause cause = Cause.CACHE_WITHOUT_RESYNC;
        CacheWrites writes = new CacheWrites(reach);
        listeners.forEach((listener, bean) -> {
            Function<Site, Optional<Signature>> entries = reach.entriesTo(
                    entry -> entry.equals(listener.entry()) && !Reviews.cover(entry.owner(), cause.kind()),
                    code -> code.isReviewed(cause.kind()) || isReplicated(code));
            writes.all()
                    .forEach((site, cache) -> entries.apply(site)
                            .ifPresent(entry ->
                                    found.add(new Finding(Findings.placeOf(bean, site, entry), cause.problem(cache)))));
        });
    }

    /** The other rules check what commands and queries change. */
    private static boolean isReplicated(Code method) {
        return BeanClasses.isAnnotated(method.annotations(), Program.MARKED);
    }
}
