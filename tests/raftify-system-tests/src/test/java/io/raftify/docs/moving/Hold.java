package io.raftify.docs.moving;

import java.time.Instant;

/**
 * Money that has left an account, until it is captured for a payee or returns at the deadline.
 *
 * @param reference the caller's key, which outlives a move and a restore
 */
record Hold(long id, String reference, long account, long cents, Instant deadline, Status status) {

    enum Status {
        OPEN,
        CAPTURED,
        EXPIRED
    }

    Hold with(Status next) {
        return new Hold(id, reference, account, cents, deadline, next);
    }
}
