package io.raftify.replication.scan;

import io.raftify.replication.DeterminismCheck;
import io.raftify.replication.ReplicatedBeanException;
import io.raftify.replication.StreamedState;
import io.raftify.replication.bytecode.Inspection;
import io.raftify.replication.bytecode.Inspection.Refusal;
import io.raftify.replication.model.CheckedBean;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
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

    /** Of one bean. With more there is enough to read. */
    private static final int MOST_LINES = 100;

    private final DeterminismCheck severity;
    private final Consumer<String> skipped;
    private final Map<String, String> usedTasks = new TreeMap<>();

    /** @param skipped receives the warning for each check that cannot be made */
    BytecodeCheck(DeterminismCheck severity, Consumer<String> skipped) {
        this.skipped = skipped;
        this.severity = severity;
    }

    /** @throws ReplicatedBeanException if the bean is refused */
    void check(CheckedBean bean) {
        if (NativeDetector.inNativeImage()) {
            skip(bean, "a native image has no class files", "Run the application on a JVM.");
            return;
        }
        Inspection inspection = Inspection.of(bean.type(), StreamedState.class);
        if (inspection.unread() != null) {
            skip(
                    bean,
                    inspection.unread(),
                    "Make the class files readable as resources, compile for an older Java release, or split the bean.");
        }
        if (!inspection.refusals().isEmpty()) {
            throw refused(bean, inspection.refusals());
        }
        usedTasks.putAll(inspection.tasks());
        List<String> findings = new ArrayList<>(inspection.findings());
        if (findings.size() > MOST_LINES) {
            findings.subList(MOST_LINES, findings.size()).clear();
            findings.add("and more of the kind");
        }
        if (severity == DeterminismCheck.WARN) {
            findings.forEach(each -> log.warn("Replicated bean '{}': {}", bean.name(), each));
        } else if (severity == DeterminismCheck.FAIL && !findings.isEmpty()) {
            String separator = System.lineSeparator() + "  - ";
            throw bean.refused(
                    null,
                    "Its code could make members differ, and 'raftify.determinism.check' is 'fail':" + separator
                            + String.join(separator, findings),
                    "Change what is named, or mark a method that a person has found to be the same on every member"
                            + " @Deterministic(\"why\").");
        }
    }

    private void skip(CheckedBean bean, String cause, String action) {
        skipped.accept("Replicated bean '" + bean.name()
                + "' is not checked for calls past its proxy and for what could make members differ,"
                + " since its class files cannot be read: " + cause + ". " + action);
    }

    /** Only warns, because a test slice may leave a handler out. */
    void checkTasks(Set<String> handled) {
        usedTasks.forEach((task, place) -> {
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
                .map(Refusal::place)
                .distinct()
                .collect(Collectors.joining(", "));
        String problem = first.problem() + (others.isEmpty() ? "" : " The same kind of mistake is at " + others + ".");
        return bean.refused(first.method(), problem, first.remedy());
    }
}
