package io.raftify.test;

import io.raftify.replication.lost.CopyWatch;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.springframework.context.ApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/** Connects the {@link CopyWatch} of an application to its tests. */
final class LostChanges {

    private LostChanges() {}

    /** Enables the watch, unless the application or the test disables it. */
    static void watchByDefault(ConfigurableEnvironment environment) {
        if (!environment.containsProperty(CopyWatch.ENABLED)) {
            environment
                    .getPropertySources()
                    .addLast(new MapPropertySource("raftifyLostChanges", Map.of(CopyWatch.ENABLED, "true")));
        }
    }

    /** Empty if the context does not use raftify. */
    static Collection<CopyWatch> watchesOf(ApplicationContext context) {
        return context.getBeansOfType(CopyWatch.class, false, false).values();
    }

    /**
     * Logs the changes that the test has lost.
     *
     * @throws AssertionError if there are any, and the test has chosen to fail
     */
    static void endTest(Collection<CopyWatch> watches) {
        Set<String> failures = new TreeSet<>();
        for (CopyWatch watch : watches) {
            List<String> lost = watch.endTest();
            if (watch.failsTests()) {
                failures.addAll(lost);
            }
        }
        if (!failures.isEmpty()) {
            throw new AssertionError(String.join(System.lineSeparator(), failures));
        }
    }
}
