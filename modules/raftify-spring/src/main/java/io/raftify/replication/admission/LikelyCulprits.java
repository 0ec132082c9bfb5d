package io.raftify.replication.admission;

import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.atomic.CommandAnalysis;
import io.raftify.replication.atomic.CommandReach;
import io.raftify.replication.bytecode.UnknownReachException;
import io.raftify.replication.deploy.Distrust;
import io.raftify.replication.deploy.Mismatches;
import io.raftify.replication.model.BeanCatalog;
import io.raftify.replication.model.ReplicatedBean;
import io.raftify.replication.timers.TimerTable;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Blames a divergence on the application's commands that can reach a field which differs. Of those, it prefers the ones with a finding
 * of the determinism check, and then the ones whose outcome differed. Thread-safe.
 */
public final class LikelyCulprits implements Mismatches.Culprits {

    private static final Logger log = LoggerFactory.getLogger(LikelyCulprits.class);

    private final BeanCatalog catalog;
    private final Supplier<CommandAnalysis> analysis;
    private final Map<String, Distrust> distrusted;

    public LikelyCulprits(BeanCatalog catalog, Supplier<CommandAnalysis> analysis, Map<String, Distrust> distrusted) {
        this.distrusted = distrusted;
        this.analysis = analysis;
        this.catalog = catalog;
    }

    @Override
    public Set<String> among(Set<Integer> ran, Set<Integer> otherOutcome, Set<String> fields, boolean onlyRandom) {
        Set<String> reaching = new TreeSet<>();
        Set<String> doubtful = new TreeSet<>();
        CommandAnalysis application = analysis.get();
        for (ReplicatedBean bean : application.beans()) {
            List<ReplicatedMethod> commands = bean.commands().values().stream()
                    .filter(command -> ran.contains(command.command().hashCode()))
                    .filter(command -> !onlyRandom || distrusted.get(command.command()) == Distrust.ALWAYS)
                    .filter(command -> mayReach(application, bean, command, fields))
                    .toList();
            for (ReplicatedMethod command : commands) {
                reaching.add(command.command());
                if (application.isDoubtful(command)) {
                    doubtful.add(command.command());
                }
            }
        }
        Set<String> likely = doubtful.isEmpty() ? reaching : doubtful;
        if (likely.stream().map(String::hashCode).anyMatch(otherOutcome::contains)) {
            likely.removeIf(command -> !otherOutcome.contains(command.hashCode()));
        }
        return likely;
    }

    private boolean mayReach(
            CommandAnalysis application, ReplicatedBean owner, ReplicatedMethod command, Set<String> fields) {
        CommandReach.Result reach;
        try {
            reach = application.of(owner, command);
        } catch (UnknownReachException unknown) {
            log.debug("The {} counts as reaching every field", command, unknown);
            return true;
        }
        return fields.stream().anyMatch(field -> reach.fields().contains(field) || isInStreamOf(field, reach.beans()));
    }

    /** Streamed state has one digest for the bean, and any command may schedule a task. */
    private boolean isInStreamOf(String field, List<String> reached) {
        return catalog.beans().stream()
                .filter(bean -> bean.type() == TimerTable.class
                        || (bean.state().streamed() != null && reached.contains(bean.name())))
                .anyMatch(bean -> field.equals(bean.name()));
    }
}
