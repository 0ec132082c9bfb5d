package io.raftify.replication.scan;

import io.raftify.annotation.Deterministic;
import io.raftify.replication.DeterminismCheck;
import io.raftify.replication.ReplicatedBeanException;
import io.raftify.replication.analysis.Finding;
import io.raftify.replication.model.CheckedBean;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the findings of the determinism check, shows them in the status or fails the start, as the setting says. Each cause is explained
 * once, with its further places below it, and the dangerous causes come first. Thread-safe.
 */
@NullMarked
final class FindingsReport {

    private static final Logger log = LoggerFactory.getLogger(BytecodeCheck.class);

    private static final int MAX_CAUSES = 50;
    private static final int MAX_PLACES = 100;
    private static final String INDENT = System.lineSeparator() + "      ";
    private static final String SUPPRESSION =
            "If a place is harmless, mark its method or its class @Deterministic(\"why\"); for a place in a library, mark your method that calls it. Add the kind in brackets to keep the other checks, as in"
                    + " @Deterministic(value = \"only a sum\", ignore = Kind.ORDER).";
    private static final String AFTER_A_CRASH =
            "If all members have crashed, do not edit the code yet, because their logs need this build. Start them once with"
                    + " raftify.determinism.check=warn, stop them gracefully, and then deploy the changes.";

    /** By rank, kind, file and line. A shorter number is smaller, so that line 91 comes before line 101. */
    private static final Comparator<Finding> ORDER = Comparator.comparingInt(FindingsReport::rankOf)
            .thenComparing(finding -> finding.problem().kind())
            .thenComparing(finding -> finding.place().line().replaceFirst(":\\d+$", ""))
            .thenComparing(finding -> finding.place().line().length())
            .thenComparing(finding -> finding.place().line());

    private final DeterminismCheck level;
    private final Map<Class<?>, CheckedBean> beans = new LinkedHashMap<>();

    /** The {@linkplain Finding#subject() subjects} that were reported. */
    private final Set<List<String>> seen = new HashSet<>();

    private final Set<String> explained = new HashSet<>();
    private final List<Finding> warned = new ArrayList<>();

    FindingsReport(DeterminismCheck level, Collection<CheckedBean> found) {
        this.level = level;
        found.forEach(bean -> beans.put(bean.type(), bean));
    }

    /** Throws a {@link ReplicatedBeanException} that lists the findings, unless the level tolerates them. */
    synchronized void atStartup(List<Finding> findings) {
        if (level != DeterminismCheck.STRICT || findings.isEmpty()) {
            warn(findings);
            return;
        }
        List<Finding> all = unseen(findings);
        String separator = System.lineSeparator() + "  - ";
        boolean several = all.stream().map(this::beanOf).distinct().count() > 1;
        ReplicatedBeanException refusal = beanOf(all.get(0))
                .refused(
                        null,
                        (several ? "Its code and that of other replicated beans" : "Its code")
                                + " could make members differ or give a wrong result, and 'raftify.determinism.check' is 'strict':"
                                + causesOf(all)
                                        .map(cause -> separator + describe(cause))
                                        .collect(Collectors.joining())
                                + System.lineSeparator(),
                        "Make these changes. " + SUPPRESSION + " " + AFTER_A_CRASH);
        refusal.addSuppressed(new IllegalStateException(refusal.problem()));
        throw refusal;
    }

    synchronized void warn(List<Finding> findings) {
        List<Finding> added = unseen(findings);
        if (level != DeterminismCheck.OFF && !added.isEmpty()) {
            warned.addAll(added);
            causesOf(added)
                    .forEach(cause -> log.warn(
                            "Replicated bean '{}': {}", beanOf(cause.get(0)).name(), describe(cause)));
            log.info(SUPPRESSION);
        }
    }

    /** A wait outside the command's own method can be a part of the work that is handed on, and then follows from that. */
    private static int rankOf(Finding finding) {
        return switch (finding.problem().precedence()) {
            case WAIT -> finding.place().entry() == null ? 0 : 2;
            case HAND_OFF -> 1;
            case NONE -> 3;
        };
    }

    private List<Finding> unseen(List<Finding> findings) {
        return findings.stream()
                .sorted(ORDER)
                .filter(finding -> seen.add(finding.subject()))
                .toList();
    }

    private static Stream<List<Finding>> causesOf(List<Finding> findings) {
        return findings.stream()
                .collect(Collectors.groupingBy(
                        finding -> finding.problem().remedy(), LinkedHashMap::new, Collectors.toList()))
                .values()
                .stream()
                .limit(MAX_CAUSES);
    }

    /** Each unreplicated field is a cause of its own, but only the first needs the explanation. */
    private String describe(List<Finding> cause) {
        Finding first = cause.get(0);
        boolean repeated = first.problem().kind() == Deterministic.Kind.UNREPLICATED
                && !explained.add(first.problem().why());
        StringBuilder text = new StringBuilder(
                repeated ? first.headline() + ". " + first.problem().remedy() : first.text());
        text.append(" [" + first.problem().kind() + "]");
        cause.stream()
                .limit(MAX_PLACES)
                .skip(1)
                .collect(Collectors.groupingBy(
                        FindingsReport::briefly,
                        LinkedHashMap::new,
                        Collectors.mapping(other -> other.place().line(), Collectors.joining(", "))))
                .forEach((what, lines) -> text.append(INDENT + "also " + lines + ", " + what));
        if (cause.size() > MAX_PLACES) {
            text.append(INDENT + "and " + (cause.size() - MAX_PLACES) + " more");
        }
        return text.toString();
    }

    /** For example {@code pay(): Instant.now()}. */
    private static String briefly(Finding finding) {
        return finding.place().method().replaceFirst("\\(.*", "()") + ": "
                + finding.problem().detail();
    }

    /** Null if no finding was logged. */
    synchronized @Nullable String warning() {
        return warned.stream()
                .findFirst()
                .map(first -> first.text()
                        + (warned.size() > 1
                                ? " The startup check names " + warned.size() + " places; see the log."
                                : ""))
                .orElse(null);
    }

    private CheckedBean beanOf(Finding finding) {
        return Objects.requireNonNull(beans.get(finding.place().bean()));
    }
}
