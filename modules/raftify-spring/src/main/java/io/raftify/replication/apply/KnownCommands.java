package io.raftify.replication.apply;

import io.raftify.replication.admission.ApplicationBuild;
import io.raftify.replication.model.BeanCatalog;
import io.raftify.replication.replay.RetiredBeans;
import io.raftify.replication.timers.TaskHandlers;
import io.raftify.replication.upgrade.AppliedCommands.Applied;
import java.util.function.Supplier;

/** Decides whether this version of the application can take over the state that a past command left in a snapshot. */
public record KnownCommands(
        BeanCatalog catalog, TaskHandlers tasks, Supplier<ApplicationBuild> build, Supplier<RetiredBeans> retired) {

    /** Only the bean must be there. The command itself may be unknown, as after a rollback. */
    public boolean canHold(Applied applied) {
        if (build.get().isRetired(applied.command()) || retired.get().contains(applied.bean())) {
            return true;
        }
        if (applied.isTask()) {
            return tasks.has(applied.command());
        }
        return catalog.hasBean(applied.bean());
    }
}
