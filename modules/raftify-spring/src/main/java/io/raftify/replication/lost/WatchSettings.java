package io.raftify.replication.lost;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.springframework.core.env.Environment;

/** The properties under {@code raftify.lost-changes}. */
record WatchSettings(boolean enabled, boolean failTests, Set<String> ignored) {

    static final String ENABLED = "raftify.lost-changes.enabled";
    static final String FAIL_TESTS = "raftify.lost-changes.fail-tests";
    static final String IGNORE = "raftify.lost-changes.ignore";

    static WatchSettings of(Environment environment) {
        Set<String> ignored = new HashSet<>(List.of(environment.getProperty(IGNORE, String[].class, new String[0])));
        for (int i = 0; environment.containsProperty(IGNORE + "[" + i + "]"); i++) {
            ignored.add(environment.getRequiredProperty(IGNORE + "[" + i + "]"));
        }
        return new WatchSettings(
                environment.getProperty(ENABLED, Boolean.class, false),
                environment.getProperty(FAIL_TESTS, Boolean.class, false),
                ignored);
    }
}
