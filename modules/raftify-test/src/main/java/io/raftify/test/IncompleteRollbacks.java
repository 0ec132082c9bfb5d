package io.raftify.test;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the findings of {@link RollbackCheck} until the test ends. The members of a cluster share one instance. Thread-safe. */
final class IncompleteRollbacks {

    private static final Logger log = LoggerFactory.getLogger(IncompleteRollbacks.class);

    record Finding(String command, String exception, List<String> fields) {

        String message() {
            return "The command '" + command + "' threw " + exception + ", but its rollback did not restore " + fields
                    + ". The likely causes are a change from another thread or through a reference that is no replicated state,"
                    + " and a converter or a StreamedState that loses data."
                    + " Change the state only on the command's thread and through its replicated fields,"
                    + " and make such code restore every value.";
        }
    }

    /** An entry must not fail a later test when another member applies it, or when a restart replays it. */
    private final Set<String> reportedEntries = new HashSet<>();

    private final Set<String> messages = new LinkedHashSet<>();

    synchronized void add(String commandId, Finding finding) {
        if (reportedEntries.add(commandId) && messages.add(finding.message())) {
            log.error("{}", finding.message());
        }
    }

    /**
     * Reports and forgets the findings since the previous call.
     *
     * @throws AssertionError if there are any
     */
    synchronized void endTest() {
        if (!messages.isEmpty()) {
            String all = String.join(System.lineSeparator(), messages);
            messages.clear();
            throw new AssertionError(all);
        }
    }
}
