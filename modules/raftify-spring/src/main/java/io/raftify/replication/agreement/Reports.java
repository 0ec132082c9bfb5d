package io.raftify.replication.agreement;

import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Searches a list of reports. It uses no stream, because a leader in a deployment searches after every event. */
final class Reports {

    private Reports() {}

    static @Nullable Report find(List<Report> candidates, Predicate<Report> condition) {
        for (Report candidate : candidates) {
            if (condition.test(candidate)) {
                return candidate;
            }
        }
        return null;
    }

    static int count(List<Report> candidates, Predicate<Report> condition) {
        int count = 0;
        for (Report candidate : candidates) {
            count += condition.test(candidate) ? 1 : 0;
        }
        return count;
    }
}
