package io.raftify.replication.apply;

import io.raftify.replication.admission.ApplicationBuild;
import io.raftify.replication.model.BeanCatalog;
import io.raftify.replication.replay.RetiredBeans;
import io.raftify.replication.timers.TaskHandlers;
import io.raftify.replication.upgrade.AppliedCommands.Applied;
import java.util.function.Supplier;

/**
 * Decides whether this version of the application can take over the state that a past command left in a snapshot.
 *
 * @param byStateAlone whether the command itself may be unknown, as after a rollback
 */
public record KnownCommands(
        BeanCatalog catalog,
        TaskHandlers tasks,
        Supplier<ApplicationBuild> build,
        Supplier<RetiredBeans> retired,
        boolean byStateAlone) {

    /** Of a command within another one, only the bean must be there: the outer command's build decides what was called. */
    public boolean canHold(Applied applied) {
        if (build.get().isRetired(applied.command()) || retired.get().contains(applied.bean())) {
            return true;
        }
        if (applied.isTask()) {
            return tasks.has(applied.command());
        }
        BeanCatalog.Target command = catalog.command(applied.command());
        boolean known = command != null && applied.version() <= command.method().version();
        return (applied.isWithin() || known || byStateAlone) && catalog.hasBean(applied.bean());
    }
}
