package io.raftify.replication.analysis;

import io.raftify.replication.analysis.CallGraph.Body;
import io.raftify.replication.analysis.CallGraph.Signature;
import io.raftify.replication.analysis.CommandCalls.CommandCall;
import io.raftify.replication.analysis.CommandPaths.Step;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.springframework.core.annotation.MergedAnnotation;

/** Checks the listeners of commands' events. Such an event arrives on every member, without a transaction, and it can be missed. */
@NullMarked
final class ListenerRule {

    private static final String TRANSACTIONAL = "org.springframework.transaction.event.TransactionalEventListener";

    private final Reach commands;
    private final List<Finding> found = new ArrayList<>();

    /** The listeners that every member runs for a command, each with the replicated bean under which its findings are listed. */
    private final Map<BeanMethod, Class<?>> listeners = new LinkedHashMap<>();

    /** Those that get their event on the thread which delivers the events of commands. */
    private final Set<BeanMethod> onEventThread = new HashSet<>();

    ListenerRule(Reach commands) {
        this.commands = commands;
    }

    /** @param source follows the code of the listeners */
    List<Finding> check(Collaborators source) {
        PublishedEvents published = PublishedEvents.ofCommands(commands);
        if (published.isEmpty()) {
            return found;
        }
        List<Listener> all = Listener.allIn(commands.application(), commands.applicationCode());
        for (Listener listener : all) {
            for (Class<?> event : listener.events()) {
                published.publisherOf(event).ifPresent(publisher -> {
                    Class<?> bean = commands.beanThatRuns(publisher);
                    listeners.putIfAbsent(listener.method(), bean);
                    onEventThread.add(listener.method());
                    checkTransaction(listener.method(), event, bean);
                });
            }
        }
        if (!listeners.isEmpty()) {
            Reach reach = followChains(all, source);
            CommandCalls calls = new CommandCalls(reach);
            listeners.keySet().forEach(listener -> checkCommands(listener, calls, reach));
            if (!Listener.handleResync(all, commands.application(), commands.files())) {
                checkCaches(reach);
            }
        }
        return found;
    }

    /** Adds the listeners of the events that other listeners pass on, and returns the code of them all. */
    private Reach followChains(List<Listener> all, Collaborators source) {
        int before = listeners.size() + onEventThread.size();
        Reach reach = source.reachOf(
                listeners.keySet().stream().map(BeanMethod::entry).toList());
        ForwardedEvents forwarded = new ForwardedEvents(reach);
        Predicate<Step> isEnd = step -> runsOnOneMember(step)
                || CommandCalls.isReviewed(step, Cause.COMMAND_IN_LISTENER.kind(), reach)
                || (step.node() instanceof Body body && isReplicated(reach.code(body)));
        new LinkedHashMap<>(listeners).forEach((first, bean) -> {
            if (Reviews.cover(first.bean(), Cause.COMMAND_IN_LISTENER.kind())) {
                return;
            }
            receivers(all, forwarded.of(first, isEnd)).forEach(next -> listeners.putIfAbsent(next, bean));
            if (onEventThread.contains(first)) {
                onEventThread.addAll(receivers(all, forwarded.of(first, isEnd.or(CommandCalls::mayRunElsewhere))));
            }
        });
        return listeners.size() + onEventThread.size() > before ? followChains(all, source) : reach;
    }

    private static List<BeanMethod> receivers(List<Listener> all, PublishedEvents events) {
        Predicate<Class<?>> isPublished = event -> events.publisherOf(event).isPresent();
        return all.stream()
                .filter(listener -> listener.events().stream().anyMatch(isPublished))
                .map(Listener::method)
                .toList();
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
        Optional<Command> itself = Command.allIn(commands).stream()
                .filter(command -> command.entry().equals(listener.entry()))
                .findFirst();
        if (itself.isPresent()) {
            checkListeningCommand(listener, itself.get());
            return;
        }
        Cause cause = Cause.COMMAND_IN_LISTENER;
        VaryingKeys keys = new VaryingKeys(reach);
        Stream<CommandCall> rejected = onEventThread.contains(listener)
                ? calls.from(listener.entry(), cause.kind(), CommandCalls::mayRunElsewhere).stream()
                : Stream.empty();
        Stream<CommandCall> repeated =
                calls.from(listener.entry(), cause.kind(), ListenerRule::runsOnOneMember).stream()
                        .filter(call -> calls.lacksKey(call) || keys.differsBetweenMembers(call));
        Stream.concat(rejected, repeated)
                .forEach(call -> found.add(new Finding(
                        calls.placeOf(call, listener.entry()),
                        cause.problem(call.command().describe()))));
    }

    /** Spring calls such a listener through its proxy. The commands in its body are a part of it. */
    private void checkListeningCommand(BeanMethod listener, Command command) {
        Cause cause = Cause.COMMAND_IN_LISTENER;
        boolean rejected = onEventThread.contains(listener) && !listener.isAsync();
        if (rejected || (command.key() == null && !isLeaderOnly(listener))) {
            Finding.Problem problem = cause.problem(command.describe() + ", which is the listener itself");
            listener.place(command.bean(), cause.kind(), commands.files())
                    .ifPresent(place -> found.add(new Finding(place, problem)));
        }
    }

    private static boolean runsOnOneMember(Step step) {
        return CommandCalls.behindProxy(step).anyMatch(ListenerRule::isLeaderOnly);
    }

    private static boolean isLeaderOnly(BeanMethod method) {
        return method.annotation(BeanMethod.LEADER_ONLY).isPresent();
    }

    private void checkCaches(Reach reach) {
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
