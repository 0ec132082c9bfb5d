package io.raftify.seam;

import org.jspecify.annotations.NullMarked;

/**
 * What all attempts of a client's command have in common.
 *
 * @param since a log index before the first attempt; with a session, before all of its commands
 * @param sinceMillis the cluster time before the first attempt; 0 if it is unknown, and with a session
 * @param session distinguishes the sessions that began at that index
 * @param sequence from 1 within the session; 0 if a key identifies the command instead
 * @param answeredBelow the client will not send any smaller sequence again
 * @since 0.1.0
 */
@NullMarked
public record ClientCall(long since, long sinceMillis, long session, long sequence, long answeredBelow) {

    /** A call that its key identifies. */
    public static ClientCall keyed(long since, long sinceMillis) {
        return new ClientCall(since, sinceMillis, 0, 0, 0);
    }
}
