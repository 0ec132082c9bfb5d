package io.raftify.docs.moving;

import java.time.Instant;

/**
 * One side of a booking. The history alone tells the state of each hold and of each interest run.
 *
 * @param hold 0 for interest
 * @param time the deadline of the hold, or the time of the interest run
 */
record Posting(Kind kind, long account, long cents, long hold, String reference, Instant time) {

    enum Kind {
        HOLD,
        CAPTURE,
        REVERSAL,
        INTEREST
    }
}
