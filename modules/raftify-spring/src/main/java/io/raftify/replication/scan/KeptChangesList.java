package io.raftify.replication.scan;

import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.analysis.Application;
import io.raftify.replication.analysis.Application.Atomicity;
import io.raftify.replication.analysis.ApplicationAnalysis;
import io.raftify.replication.model.CheckedBean;
import io.raftify.replication.model.ReplicatedBean;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Lists the commands and timers that an operator reviews before format level 5 makes them atomic. */
@NullMarked
final class KeptChangesList {

    private static final int SHOWN_CAUSES = 5;

    private final Map<Class<?>, String> unreadBeans = new HashMap<>();

    /** A command whose code is unknown may keep its changes on purpose too. */
    void unread(CheckedBean bean, String cause) {
        unreadBeans.put(bean.type(), cause);
    }

    /**
     * Returns one line for each command, sorted. A last line names other code that could not be read.
     *
     * @param analysis has followed the code of the beans
     */
    List<String> lines(
            Collection<ReplicatedBean> beans,
            Map<CheckedBean, Application.Bean> scanned,
            ApplicationAnalysis analysis) {
        Map<Method, String> found = analysis.keptChanges();
        List<String> lines = new ArrayList<>();
        for (ReplicatedBean bean : beans) {
            Map<Method, Atomicity> atomicity = Objects.requireNonNull(
                            scanned.get(new CheckedBean(bean.name(), bean.type())))
                    .atomicity();
            for (ReplicatedMethod command : bean.commands().values()) {
                Atomicity stated = atomicity.get(command.method());
                String reason =
                        found.getOrDefault(command.method(), stated == Atomicity.DEFAULT ? whyUnknown(bean) : null);
                if (reason != null && stated != Atomicity.KEEPS) {
                    lines.add(command + ": " + reason);
                }
            }
        }
        Collections.sort(lines);
        if (!analysis.unread().isEmpty()
                && beans.stream().anyMatch(bean -> !bean.atomicFromLevel5().isEmpty())) {
            lines.add("any command that runs code which could not be read: "
                    + analysis.unread().stream().limit(SHOWN_CAUSES).collect(Collectors.joining("; ")));
        }
        return lines;
    }

    private @Nullable String whyUnknown(ReplicatedBean bean) {
        if (ReplicatedBean.isLibrary(bean.type())) {
            return "its code was not analyzed, because it belongs to a @LibraryBean";
        }
        String cause = unreadBeans.get(bean.type());
        return cause == null ? null : "its code could not be read: " + cause;
    }
}
