package io.raftify.replication.scan;

import io.raftify.replication.ReplicatedBeanException;
import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.analysis.Application;
import io.raftify.replication.analysis.ApplicationAnalysis;
import io.raftify.replication.analysis.Inspection;
import io.raftify.replication.analysis.Inspection.Refusal;
import io.raftify.replication.model.CheckedBean;
import io.raftify.replication.model.ReplicatedBean;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.NativeDetector;

/**
 * Refuses a bean whose code would run commands on one member alone, and reports what would make members differ. A bean
 * whose class files cannot be read, as in a native image, is accepted with a warning.
 */
final class BytecodeCheck {

    private static final Logger log = LoggerFactory.getLogger(BytecodeCheck.class);

    /** With more there is enough to read. */
    private static final int MOST_LINES = 100;

    private static final String USE_A_METHOD =
            "Make the field private, and call a method of its bean that is neither private nor final, such as a @ReplicatedQuery that returns the field.";

    private final Consumer<String> skipped;

    private final ApplicationAnalysis analysis;
    private final KeptChangesList keptChanges;

    /** @param skipped receives the warning for each check that cannot be made */
    BytecodeCheck(ApplicationAnalysis analysis, KeptChangesList keptChanges, Consumer<String> skipped) {
        this.keptChanges = keptChanges;
        this.skipped = skipped;
        this.analysis = analysis;
    }

    /** @throws ReplicatedBeanException if the bean is refused */
    void check(CheckedBean bean) {
        if (NativeDetector.inNativeImage()) {
            skip(bean, "a native image has no class files", "Run the application on a JVM.");
            return;
        }
        Inspection inspection = analysis.inspect(bean.type());
        if (inspection.unread() != null) {
            skip(
                    bean,
                    inspection.unread(),
                    "If a file is missing, make it readable as a resource. If the code is too large, split the bean.");
        }
        if (!inspection.refusals().isEmpty()) {
            throw refused(bean, inspection.refusals());
        }
    }

    /** Follows the code of all beans together, also of those that were refused by themselves. */
    void checkTogether(
            Application application, Collection<CheckedBean> all, Collection<ReplicatedBean> beans, Refusals refusals) {
        if (NativeDetector.inNativeImage()) {
            return;
        }
        analysis.follow(application);
        for (CheckedBean bean : all) {
            Set<String> places = analysis.proxyFields().get(bean.type());
            Set<String> doubtful = analysis.doubtfulProxyFields().get(bean.type());
            if (places != null) {
                refusals.add(bean.refused(null, describeProxyFields(places), USE_A_METHOD));
            } else if (doubtful != null) {
                log.warn("Replicated bean '{}': {}{}", bean.name(), describeProxyFields(doubtful), USE_A_METHOD);
            }
            List<String> unfit = analysis.unfitDerivedFields(bean.type());
            if (!unfit.isEmpty()) {
                refusals.add(bean.refused(
                        null,
                        "A field cannot be @Derived: " + String.join("; ", unfit) + ".",
                        "Mark a field of an entity that starts as null or zero, and compute it on first use."));
            }
        }
        beans.forEach(bean -> refuseUnfitForJournals(bean, refusals));
    }

    private void refuseUnfitForJournals(ReplicatedBean bean, Refusals refusals) {
        for (ReplicatedMethod command : bean.commands().values()) {
            if (!command.atomic() && analysis.unfitForJournals().contains(command.method())) {
                refusals.add(
                        new CheckedBean(bean.name(), bean.type())
                                .refused(
                                        command.method(),
                                        "The method can change a journal, but states atomic = false. After an exception, the receiver would get a part of its entries.",
                                        "Remove atomic = false from its annotation. If it never reaches a journal, mark it @Deterministic(value = \"why\", ignore = Kind.ATOMIC)."));
            }
        }
    }

    private static String describeProxyFields(Set<String> places) {
        return places.stream()
                .limit(MOST_LINES)
                .collect(Collectors.joining(
                        "\n  - ",
                        "Code uses a field of an injected bean. Spring injects a proxy, whose own fields are always null or zero:\n  - ",
                        "\n"));
    }

    private void skip(CheckedBean bean, String cause, String action) {
        keptChanges.unread(bean, cause);
        skipped.accept("Replicated bean '" + bean.name()
                + "' is not checked for calls past its proxy and for what could make members differ,"
                + " since its class files cannot be read: " + cause + ". " + action);
    }

    /** Only warns, because a test slice may leave a handler out. */
    void checkTasks(Set<String> handled) {
        analysis.tasks().forEach((task, place) -> {
            if (!handled.contains(task)) {
                log.warn(
                        "The task '{}' ({}) has no @ReplicatedTimer or @LeaderEffect, so scheduling or cancelling it will throw. Correct the name, or add the handler's bean. Known tasks: {}",
                        task,
                        place,
                        handled);
            }
        });
    }

    private static ReplicatedBeanException refused(CheckedBean bean, List<Refusal> refusals) {
        Refusal first = refusals.get(0);
        String others = refusals.stream()
                .skip(1)
                .limit(MOST_LINES)
                .map(each -> each.place()
                        + (each.method() != null ? " from " + each.method().getName() + "()" : ""))
                .distinct()
                .collect(Collectors.joining(", "));
        String problem = first.problem() + (others.isEmpty() ? "" : " The same kind of mistake is at " + others + ".");
        return bean.refused(first.method(), problem, first.remedy());
    }
}
