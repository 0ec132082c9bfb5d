package io.raftify.replication.analysis;

import io.raftify.replication.analysis.Application.Atomicity;
import io.raftify.replication.analysis.CallGraph.Node;
import io.raftify.replication.analysis.CallGraph.Signature;
import io.raftify.replication.analysis.CommandPaths.Step;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.LinkedMultiValueMap;
import org.springframework.util.MultiValueMap;

/**
 * Gives advice if a command calls an atomic command whose changes would survive its exception. Only the outermost command is rolled
 * back, so that command must be atomic, and the exception must leave it.
 */
@NullMarked
final class NestedAtomicRule {

    private static final Logger log = LoggerFactory.getLogger(NestedAtomicRule.class);

    private record Command(Signature entry, Atomicity atomicity) {

        Class<?> bean() {
            return entry.owner();
        }

        String describe() {
            return bean().getSimpleName() + "." + entry.name() + Code.parameters(entry.descriptor());
        }
    }

    private final Findings findings;
    private final MultiValueMap<Node, Command> atomicByBody = new LinkedMultiValueMap<>();
    private final CommandPaths paths;

    private NestedAtomicRule(Reach reach, List<Command> commands, Findings findings) {
        this.findings = findings;
        for (Command command : commands) {
            if (command.atomicity() == Atomicity.DECLARED) {
                CommandPaths.bodiesOf(command.entry(), reach).forEach(body -> atomicByBody.add(body, command));
            }
        }
        this.paths = new CommandPaths(reach, reach.leadingToNodes(atomicByBody.keySet()));
    }

    /** Returns one finding for each pair of commands. A failure is only logged, so that it cannot affect the start or the build's id. */
    static List<Finding> check(Reach reach) {
        List<Finding> found = new ArrayList<>();
        try {
            List<Application.Bean> beans = reach.application().replicatedBeans();
            if (beans.stream().anyMatch(bean -> bean.atomicity().containsValue(Atomicity.DECLARED))) {
                List<Command> commands = beans.stream()
                        .flatMap(NestedAtomicRule::commandsOf)
                        .distinct()
                        .toList();
                commands.forEach(new NestedAtomicRule(reach, commands, new Findings(reach, found))::checkCallsOf);
            }
        } catch (RuntimeException | LinkageError failure) {
            log.warn(
                    "The calls of atomic commands were not checked, because their code could not be analyzed. Make sure that each"
                            + " command which calls one is atomic too, and does not catch its exception.",
                    failure);
        }
        return found;
    }

    private static Stream<Command> commandsOf(Application.Bean bean) {
        return bean.atomicity().entrySet().stream()
                .map(each -> new Command(CallGraph.signatureOf(bean.type(), each.getKey()), each.getValue()))
                .sorted(Comparator.comparing(Command::describe));
    }

    private void checkCallsOf(Command outer) {
        Map<Command, Site> caught = new LinkedHashMap<>();
        Map<Command, Site> uncaught = new LinkedHashMap<>();
        // The search ends at an inner command, which has its own check.
        for (Step step :
                paths.from(outer.entry(), each -> !atomicCommandsAt(each).isEmpty())) {
            for (Command inner : atomicCommandsAt(step)) {
                (step.caught() ? caught : uncaught).putIfAbsent(inner, step.from());
            }
        }
        caught.forEach((inner, site) -> advise(Cause.CAUGHT_ATOMIC, site, outer, inner));
        if (outer.atomicity() != Atomicity.DECLARED) {
            // It would not help to make a command atomic that also catches.
            uncaught.keySet().removeAll(caught.keySet());
            uncaught.forEach((inner, site) -> advise(Cause.NESTED_ATOMIC, site, outer, inner));
        }
    }

    private void advise(Cause cause, Site site, Command outer, Command inner) {
        findings.advise(cause, site, outer.entry(), inner.describe() + " inside " + outer.describe());
    }

    private List<Command> atomicCommandsAt(Step step) {
        if (step.from() == null) {
            return List.of();
        }
        return atomicByBody.getOrDefault(step.node(), List.of()).stream()
                .filter(command -> step.receiver().isAssignableFrom(command.bean()))
                .toList();
    }
}
