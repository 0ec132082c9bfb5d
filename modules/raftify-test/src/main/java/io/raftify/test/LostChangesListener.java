package io.raftify.test;

import java.util.Optional;
import org.springframework.context.ApplicationContext;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestExecutionListener;

/** Reports lost changes at the end of each Spring test. It has the lowest precedence, so it runs before a dirty context is closed. */
final class LostChangesListener implements TestExecutionListener {

    @Override
    public void afterTestMethod(TestContext test) {
        if (test.hasApplicationContext()) {
            activeContextOf(test).map(LostChanges::watchesOf).ifPresent(LostChanges::endTest);
        }
    }

    static Optional<ApplicationContext> activeContextOf(TestContext test) {
        try {
            return Optional.of(test.getApplicationContext());
        } catch (IllegalStateException closedByTest) {
            // The watch has logged its warnings at the shutdown.
            return Optional.empty();
        }
    }
}
