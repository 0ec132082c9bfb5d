package io.raftify.replication;

import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.RaftException;
import java.time.Duration;

/** Decides whether and when one batch of a {@link BulkImport} is sent again. */
final class BatchRetries {

    private static final int RETRIES = 10;
    private static final long BACKOFF_MILLIS = 100;

    /** A refusal can come at once, so the retries alone would not outlast a burst of other commands. */
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private int failures;
    private int unknownOutcomes;

    /**
     * Counts a failed attempt, and returns whether another one follows.
     *
     * @param elapsed since the first attempt began
     */
    boolean retriesAfter(RaftException failure, Duration elapsed) {
        failures++;
        if (failure instanceof OutcomeUnknownException) {
            unknownOutcomes++;
        }
        return unknownOutcomes <= RETRIES && (failures <= RETRIES || elapsed.compareTo(PATIENCE) < 0);
    }

    /** The pause before the next attempt. */
    long pauseMillis() {
        return BACKOFF_MILLIS * Math.min(failures - 1, RETRIES);
    }
}
