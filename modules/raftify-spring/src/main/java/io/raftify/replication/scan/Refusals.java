package io.raftify.replication.scan;

import io.raftify.replication.ReplicatedBeanException;
import io.raftify.replication.encoding.format.TypeProblem;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Collects the problems of several checks, so that one start names all of them. */
final class Refusals {

    private static final int MAX_LISTED = 100;
    private static final Pattern CONVERTER =
            Pattern.compile("(write a converter for \\S+): class .*?ValueConverter(?=[.;]( |$))");

    /** Many commands and fields may lead to one faulty field, which is named once. */
    private final Map<String, ReplicatedBeanException> found = new LinkedHashMap<>();

    void attempt(Runnable check) {
        try {
            check.run();
        } catch (ReplicatedBeanException refusal) {
            add(refusal);
        }
    }

    void add(ReplicatedBeanException refusal) {
        List<ReplicatedBeanException> parts = Stream.of(refusal.getSuppressed())
                .filter(ReplicatedBeanException.class::isInstance)
                .map(ReplicatedBeanException.class::cast)
                .toList();
        for (ReplicatedBeanException each : parts.isEmpty() ? List.of(refusal) : parts) {
            found.putIfAbsent(keyOf(each), each);
        }
    }

    private static String keyOf(ReplicatedBeanException refusal) {
        String problem = refusal.problem();
        int start = problem.lastIndexOf(TypeProblem.FIELD);
        return start < 0 || problem.contains("\n") ? String.valueOf(refusal.getMessage()) : problem.substring(start);
    }

    /** Only the first field that needs a converter shows its outline. */
    private static String withoutRepeatedOutline(String message, Set<String> outlined) {
        return CONVERTER.matcher(message).replaceAll(advice -> outlined.add(advice.group(1)) ? "$0" : "$1, as above");
    }

    /** Throws the first problem. If there are more, its remedy lists them, and it suppresses one exception for each. */
    void throwIfAny() {
        if (found.isEmpty()) {
            return;
        }
        List<ReplicatedBeanException> all =
                found.values().stream().limit(MAX_LISTED).toList();
        ReplicatedBeanException first = all.get(0);
        if (all.size() == 1) {
            throw first;
        }
        Set<String> outlined = new HashSet<>();
        CONVERTER.matcher(first.problem()).results().forEach(advice -> outlined.add(advice.group(1)));
        StringBuilder others = new StringBuilder();
        // Problems with the same remedy are listed together, and the remedy follows the last of them.
        all.stream()
                .skip(1)
                .collect(
                        Collectors.groupingBy(ReplicatedBeanException::remedy, LinkedHashMap::new, Collectors.toList()))
                .forEach((remedy, problems) -> {
                    for (ReplicatedBeanException each : problems) {
                        String problem = String.valueOf(each.getMessage()).replace(" " + remedy, "");
                        others.append("\n- ").append(withoutRepeatedOutline(problem, outlined));
                    }
                    others.append(" ").append(remedy);
                });
        ReplicatedBeanException together = new ReplicatedBeanException(
                first.beanName(),
                first.beanClass(),
                first.method(),
                first.problem(),
                first.remedy() + "\n\nAlso correct these:" + others
                        + (all.size() == MAX_LISTED ? "\nOnly the first " + MAX_LISTED + " are listed." : ""));
        all.forEach(together::addSuppressed);
        throw together;
    }
}
