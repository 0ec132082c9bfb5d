package io.raftify.replication.admission;

import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.StreamedState;
import io.raftify.replication.atomic.CommandReach;
import io.raftify.replication.bytecode.Inspection;
import io.raftify.replication.divergence.LeaderRepair;
import io.raftify.replication.model.BeanCatalog;
import io.raftify.replication.model.ReplicatedBean;
import io.raftify.replication.timers.TimerTable;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Blames a divergence on the application's commands that can reach a field which differs. Of those, it prefers the ones with a finding
 * of the determinism check, and then the ones whose outcome differed. The code is analyzed on each call. Thread-safe.
 */
public final class LikelyCulprits implements LeaderRepair.Culprits {

    private static final Logger log = LoggerFactory.getLogger(LikelyCulprits.class);

    private final BeanCatalog catalog;

    public LikelyCulprits(BeanCatalog catalog) {
        this.catalog = catalog;
    }

    @Override
    public Set<String> among(Set<String> ran, Set<String> otherOutcome, Set<String> fields) {
        Set<String> reaching = new TreeSet<>();
        Set<String> doubtful = new TreeSet<>();
        ApplicationReach application = new ApplicationReach(catalog.beans());
        for (ReplicatedBean bean : application.beans()) {
            List<ReplicatedMethod> commands = bean.commands().values().stream()
                    .filter(command -> ran.contains(command.command()))
                    .filter(command -> mayReach(application, bean, command, fields))
                    .toList();
            Set<Method> findings = commands.isEmpty()
                    ? Set.of()
                    : Inspection.of(bean.type(), StreamedState.class).doubtfulCommands();
            for (ReplicatedMethod command : commands) {
                reaching.add(command.command());
                if (findings.contains(command.method())) {
                    doubtful.add(command.command());
                }
            }
        }
        Set<String> likely = doubtful.isEmpty() ? reaching : doubtful;
        if (likely.stream().anyMatch(otherOutcome::contains)) {
            likely.retainAll(otherOutcome);
        }
        return likely;
    }

    private boolean mayReach(
            ApplicationReach application, ReplicatedBean owner, ReplicatedMethod command, Set<String> fields) {
        CommandReach.Result reach;
        try {
            reach = application.of(owner, command);
        } catch (RuntimeException | LinkageError unknown) {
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
