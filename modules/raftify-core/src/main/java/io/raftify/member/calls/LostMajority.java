package io.raftify.member.calls;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the waiting of callers who need a leader while there can be none. An election is no reason: its members reach each other.
 */
public final class LostMajority {

    private static final Logger log = LoggerFactory.getLogger(LostMajority.class);

    /** For others that are started a little later than this member. */
    private static final Duration AT_THE_START = Duration.ofSeconds(10);

    private final String self;
    private final long patience;
    private volatile boolean lost = true;
    private boolean told;
    private volatile long since = System.nanoTime() + AT_THE_START.toNanos();

    /** @param patience how long a caller waits all the same */
    LostMajority(String self, Duration patience) {
        this.self = self;
        this.patience = patience.toNanos();
    }

    /** Called every few moments, from one thread. */
    public void look(boolean reached) {
        if (reached) {
            lost = false;
            told = false;
        } else if (!lost) {
            since = System.nanoTime();
            lost = true;
        } else if (!told && refusal(since, System.nanoTime()) != null) {
            told = true;
            log.warn(
                    "Member {} reaches no majority of the members, and refuses commands and linearizable queries until it does:"
                            + " look whether the others run and can be reached from here",
                    self);
        }
    }

    /**
     * Why a caller need not wait any longer, as a clause; null if it should.
     *
     * @param begun when it began to wait
     */
    @Nullable String refusal(long begun, long now) {
        return lost && now - since >= patience && now - begun >= patience
                ? "no leader is known, and this member reaches no majority of the members"
                : null;
    }
}
