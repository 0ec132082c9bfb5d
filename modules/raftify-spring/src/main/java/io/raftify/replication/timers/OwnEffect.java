package io.raftify.replication.timers;

import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/**
 * An ordered effect of raftify's own, which is retried until it succeeds. An operator cannot cancel it.
 *
 * @since 0.1.0
 */
@NullMarked
public interface OwnEffect {

    String task();

    /** The name of a command that only this effect may propose. */
    String reservedCommand();

    Duration timeout();

    long maxPending();

    /** The cause and the action for a caller whose command is rejected at {@link #maxPending}. */
    String describeFull();

    /** The cause and the action for an operator who tries to cancel it. */
    String reasonAgainstCancelling();

    /** Makes one attempt. */
    void run(String key) throws Exception;
}
