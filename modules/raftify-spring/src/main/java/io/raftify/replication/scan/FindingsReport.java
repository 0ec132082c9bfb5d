package io.raftify.replication.scan;

import io.raftify.replication.DeterminismCheck;
import io.raftify.replication.bytecode.Finding;
import io.raftify.replication.model.CheckedBean;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the findings of the determinism check, shows them in the status or fails the start, as the setting says. Thread-safe. */
@NullMarked
final class FindingsReport {

    private static final Logger log = LoggerFactory.getLogger(BytecodeCheck.class);
    private static final int MAX_LINES = 200;
    private static final Pattern LINE = Pattern.compile("(?<=:)\\d{1,5}(?=,)");

    private final DeterminismCheck level;
    private final Map<Class<?>, CheckedBean> beans = new LinkedHashMap<>();
    private final Set<Finding> reported = new LinkedHashSet<>();

    FindingsReport(DeterminismCheck level, Collection<CheckedBean> found) {
        this.level = level;
        found.forEach(bean -> beans.put(bean.type(), bean));
    }

    /** Throws a {@link ReplicatedBeanException} that lists all fatal findings, if there are any. */
    void atStartup(List<Finding> findings) {
        List<Finding> fatal = findings.stream().filter(this::isFatal).distinct().toList();
        warn(findings.stream().filter(finding -> !isFatal(finding)).toList());
        if (!fatal.isEmpty()) {
            String separator = System.lineSeparator() + "  - ";
            boolean several = fatal.stream().map(Finding::bean).distinct().count() > 1;
            throw beanOf(fatal.get(0))
                    .refused(
                            null,
                            (several ? "Its code and that of other replicated beans" : "Its code")
                                    + " could make members differ, and 'raftify.determinism.check' is '"
                                    + level.name().toLowerCase(Locale.ROOT) + "':" + separator
                                    + fatal.stream()
                                            .map(Finding::text)
                                            .sorted(Comparator.comparing(FindingsReport::sortKey))
                                            .limit(MAX_LINES)
                                            .collect(Collectors.joining(separator))
                                    + (fatal.size() > MAX_LINES ? separator + "and more of the kind" : ""),
                            "Change what is named, or mark a method that a person has found to be the same on every member @Deterministic(\"why\").");
        }
    }

    /** Pads the line number, so that line 91 comes before line 101. */
    private static String sortKey(String text) {
        return LINE.matcher(text)
                .replaceFirst(line -> "0".repeat(5 - line.group().length()) + line.group());
    }

    private boolean isFatal(Finding finding) {
        return level == DeterminismCheck.STRICT || (level == DeterminismCheck.FAIL && finding.basic());
    }

    synchronized void warn(List<Finding> findings) {
        for (Finding finding : findings) {
            if (level != DeterminismCheck.OFF && reported.add(finding) && reported.size() <= MAX_LINES) {
                log.warn("Replicated bean '{}': {}", beanOf(finding).name(), finding.text());
            }
        }
    }

    /** Null if there is nothing that only the strict level would reject. */
    synchronized @Nullable String warning() {
        return reported.stream()
                .filter(finding -> !finding.basic())
                .findFirst()
                .map(first -> first.text()
                        + (reported.size() > 1
                                ? " The startup check has " + reported.size() + " findings; see the log."
                                : ""))
                .orElse(null);
    }

    private CheckedBean beanOf(Finding finding) {
        return Objects.requireNonNull(beans.get(finding.bean()));
    }
}
