package io.raftify.replication.undo;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Compares long lists of lines, and reports only the first difference. */
@NullMarked
final class Lines {

    /** Ends a line whose rest is unknown. */
    static final String UNKNOWN = "<unknown>";

    private Lines() {}

    static void assertSame(String subject, List<String> actual, List<String> expected) {
        for (int i = 0; i < Math.max(actual.size(), expected.size()); i++) {
            String found = i < actual.size() ? actual.get(i) : "the end";
            String wanted = i < expected.size() ? expected.get(i) : "the end";
            if (!found.equals(wanted) && !covers(found, wanted) && !covers(wanted, found)) {
                throw new AssertionError(subject + " has '" + found + "' instead of '" + wanted + "' in line " + i);
            }
        }
    }

    private static boolean covers(String pattern, String line) {
        return pattern.endsWith(UNKNOWN) && line.startsWith(pattern.substring(0, pattern.length() - UNKNOWN.length()));
    }
}
