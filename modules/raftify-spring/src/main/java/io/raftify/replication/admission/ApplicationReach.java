package io.raftify.replication.admission;

import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.atomic.BeanFootprint;
import io.raftify.replication.atomic.CommandReach;
import io.raftify.replication.bytecode.CallGraph;
import io.raftify.replication.model.ReplicatedBean;
import io.raftify.replication.timers.TimerTable;
import java.util.Collection;
import java.util.List;
import org.springframework.util.function.SingletonSupplier;

/** Finds what the application's commands can reach. Its beans and class files are inspected once, on first use. Not thread-safe. */
final class ApplicationReach {

    private final List<ReplicatedBean> application;
    private final SingletonSupplier<List<BeanFootprint>> footprints;
    private final CallGraph.ClassFiles files = new CallGraph.ClassFiles();

    ApplicationReach(Collection<ReplicatedBean> beans) {
        List<ReplicatedBean> withoutTimers =
                beans.stream().filter(bean -> bean.type() != TimerTable.class).toList();
        application = withoutTimers.stream()
                .filter(bean -> !ReplicatedBean.isLibrary(bean.type()))
                .toList();
        footprints = SingletonSupplier.of(
                () -> withoutTimers.stream().map(BeanFootprint::of).toList());
    }

    /** The application's own beans, without those of libraries and the timers. */
    List<ReplicatedBean> beans() {
        return application;
    }

    /** Throws a {@link RuntimeException} or {@link LinkageError} if the command may reach anything. */
    CommandReach.Result of(ReplicatedBean bean, ReplicatedMethod command) {
        return CommandReach.of(bean.target(), command, footprints.obtain(), files);
    }
}
