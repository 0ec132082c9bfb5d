package io.raftify.replication.agreement;

import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Decides which peer a member asks for a copy, and when it asks again after a wrong one. Times are in milliseconds. */
final class CopyAttempts {

    /** A source notices its own mistake at the next seal. If copies are still wrong after this many, the mistake is probably here. */
    private static final int MAX_SEALS = 3;

    private final FailedPeers failedSources = new FailedPeers();

    private @Nullable String source;

    /** How many copies in a row did not match their seal. */
    private int wrongCopies;

    /** After a wrong copy, the time of the next attempt. Otherwise 0. */
    private long retryAt;

    private long backOff = Timeouts.RETRY;

    /** Chooses the peer that has failed least recently. Among those that have not failed, it chooses by preference. */
    String choose(List<Report> sources, Comparator<Report> preference) {
        String chosen = sources.stream()
                .min(failedSources.order().thenComparing(preference))
                .orElseThrow()
                .member();
        source = chosen;
        return chosen;
    }

    void failed(long now) {
        if (source != null) {
            failedSources.add(source, now);
        }
    }

    void wasWrong(long now) {
        failed(now);
        wrongCopies++;
        backOff = hasGivenUp() ? Math.min(2 * backOff, Timeouts.LONGEST_PATIENCE) : Timeouts.RETRY;
        retryAt = now + backOff;
    }

    /** The member has the state again. */
    void succeeded() {
        wrongCopies = 0;
        retryAt = 0;
    }

    void sealed() {
        if (wantsSeal()) {
            retryAt = 0;
        }
    }

    void passTime(long now) {
        failedSources.forgetOld(now);
        if (now >= retryAt) {
            retryAt = 0;
        }
    }

    boolean mayAsk() {
        return retryAt == 0;
    }

    boolean wantsSeal() {
        return retryAt != 0 && !hasGivenUp();
    }

    /** The member still asks for copies, but ever more rarely, and it makes the leader write nothing. */
    boolean hasGivenUp() {
        return wrongCopies > MAX_SEALS;
    }
}
