package io.raftify.replication.analysis;

import io.raftify.annotation.Deterministic;
import io.raftify.replication.analysis.Application.Atomicity;
import io.raftify.replication.analysis.CallGraph.Signature;
import io.raftify.replication.bytecode.Classes;
import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Finds the commands and timers that can change a journal, but are not atomic at every format level. */
@NullMarked
final class JournalRule {

    private static final String JOURNAL = "io.raftify.replication.journal.Journal";
    private static final Set<String> CHANGING_METHODS = Set.of("add", "continueAfter");

    private JournalRule() {}

    static Set<Method> unfitCommands(Reach reach) {
        Set<Site> changes = reach.calls()
                .filter(call -> changesJournal(reach, call) && !call.code().isReviewed(Deterministic.Kind.ATOMIC))
                .collect(Collectors.toSet());
        Set<Method> unfit = new HashSet<>();
        if (changes.isEmpty()) {
            return unfit;
        }
        CommandPaths paths = new CommandPaths(reach, reach.leadingTo(changes));
        for (Application.Bean bean : reach.application().replicatedBeans()) {
            bean.atomicity().forEach((command, atomicity) -> {
                if (atomicity != Atomicity.DECLARED
                        && runsAny(changes, CallGraph.signatureOf(bean.type(), command), paths, reach)) {
                    unfit.add(command);
                }
            });
        }
        return unfit;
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
                && Classes.withSupertypes(called.owner())
                        .anyMatch(type -> type.getName().equals(JOURNAL));
    }
}
