package io.raftify.test;

import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestExecutionListener;

/** Fails a Spring test in which a rollback was incomplete. It has the lowest precedence, so it runs before a dirty context is closed. */
final class IncompleteRollbacksListener implements TestExecutionListener {

    @Override
    public void afterTestMethod(TestContext test) {
        if (test.hasApplicationContext()) {
            LostChangesListener.activeContextOf(test)
                    .ifPresent(context -> context.getBeanProvider(IncompleteRollbacks.class)
                            .ifAvailable(IncompleteRollbacks::endTest));
        }
    }
}
