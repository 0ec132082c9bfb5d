package io.raftify.replication.analysis;

import io.raftify.annotation.Deterministic;
import io.raftify.replication.analysis.Application.Atomicity;
import io.raftify.replication.analysis.CallGraph.Signature;
import io.raftify.replication.bytecode.Classes;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Finds the commands and timers that can change a journal. */
@NullMarked
final class JournalRule {

    private static final String JOURNAL = "io.raftify.replication.journal.Journal";
    private static final String ADD = "add";
    private static final String ADOPT = "continueAfter";
    private static final Set<String> CHANGING_METHODS = Set.of(ADD, ADOPT);

    private JournalRule() {}

    /** Those that are not atomic at every format level. */
    static Set<Method> unfitCommands(Reach reach) {
        return commandsThatChange(
                reach,
                call -> !call.code().isReviewed(Deterministic.Kind.ATOMIC),
                atomicity -> atomicity != Atomicity.DECLARED);
    }

    /**
     * Those that can add an entry and never adopt the receiver's entries, each with the classes of its journals. A journal's own
     * {@code add} is one of them.
     */
    static Map<Method, Set<Class<?>>> addingCommands(Reach reach) {
        Map<Method, Set<Class<?>>> adding = new HashMap<>();
        for (Application.Bean bean : reach.application().replicatedBeans()) {
            if (isJournal(bean.type())) {
                Set<Method> commands = commandsThatChange(reach, call -> addsTo(bean.type(), reach, call), any -> true);
                commands.removeAll(commandsThatChange(reach, call -> call.name().equals(ADOPT), any -> true));
                bean.commands().stream()
                        .filter(command -> command.getName().equals(ADD))
                        .forEach(commands::add);
                commands.forEach(command ->
                        adding.computeIfAbsent(command, any -> new HashSet<>()).add(bean.type()));
            }
        }
        return adding;
    }

    private static boolean addsTo(Class<?> journal, Reach reach, Call call) {
        return call.name().equals(ADD)
                && Objects.requireNonNull(reach.signature(call)).owner().isAssignableFrom(journal);
    }

    private static Set<Method> commandsThatChange(Reach reach, Predicate<Call> counts, Predicate<Atomicity> wanted) {
        Set<Site> changes = reach.calls()
                .filter(call -> changesJournal(reach, call) && counts.test(call))
                .collect(Collectors.toSet());
        Set<Method> found = new HashSet<>();
        if (changes.isEmpty()) {
            return found;
        }
        CommandPaths paths = new CommandPaths(reach, reach.leadingTo(changes));
        for (Application.Bean bean : reach.application().replicatedBeans()) {
            bean.atomicity().forEach((command, atomicity) -> {
                if (wanted.test(atomicity)
                        && runsAny(changes, CallGraph.signatureOf(bean.type(), command), paths, reach)) {
                    found.add(command);
                }
            });
        }
        return found;
    }

    private static boolean runsAny(Set<Site> sites, Signature command, CommandPaths paths, Reach reach) {
        return paths.from(command, step -> false).stream()
                .flatMap(step -> reach.sitesOf(step.node()).stream())
                .anyMatch(sites::contains);
    }

    private static boolean changesJournal(Reach reach, Call call) {
        Signature called = reach.signature(call);
        return called != null
                && CHANGING_METHODS.contains(call.name())
                && call.descriptor().contains("Lio/raftify/annotation/CommandContext;)")
                && isJournal(called.owner());
    }

    private static boolean isJournal(Class<?> type) {
        return Classes.withSupertypes(type).anyMatch(each -> each.getName().equals(JOURNAL));
    }
}
