package io.raftify.replication;

import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * How long calls wait, how strict the start is, and where it is noted that this member differs from the others.
 *
 * @param nodeId stands in the log as the proposer
 * @param proposalTimeout a command's caller learns its fate by then
 * @param readTimeout a query answers or fails by then, beside the time its own method takes
 * @param determinismCheck what becomes of code that could make members differ
 * @param diverged directory in which a member notes that its state differs from that of the others, so that it does not
 *     serve after a restart either; null if it keeps nothing on disk
 */
public record ReplicationSettings(
        String nodeId,
        Duration proposalTimeout,
        Duration readTimeout,
        DeterminismCheck determinismCheck,
        @Nullable Path diverged) {

    public ReplicationSettings {
        if (proposalTimeout.isNegative() || proposalTimeout.isZero()) {
            throw new IllegalArgumentException("The proposal timeout must be greater than zero");
        }
        if (readTimeout.isNegative() || readTimeout.isZero()) {
            throw new IllegalArgumentException("The read timeout must be greater than zero");
        }
    }

    /** With the default of what is not given: code that could make members differ is warned of, and nothing is noted. */
    public ReplicationSettings(String nodeId, Duration proposalTimeout, Duration readTimeout) {
        this(nodeId, proposalTimeout, readTimeout, DeterminismCheck.WARN, null);
    }

    /**
     * Ignores {@code giveUpAfter}, with a warning unless it is zero.
     *
     * @deprecated members no longer give up commands; use the canonical constructor
     */
    @Deprecated
    public ReplicationSettings(
            String nodeId,
            Duration proposalTimeout,
            Duration readTimeout,
            Duration giveUpAfter,
            DeterminismCheck determinismCheck,
            @Nullable Path evidence) {
        this(nodeId, proposalTimeout, readTimeout, determinismCheck, evidence);
        if (!giveUpAfter.isZero()) {
            LoggerFactory.getLogger(ReplicationSettings.class)
                    .warn("ReplicationSettings ignores giveUpAfter: members no longer give up commands."
                            + " Remove the argument, and see docs/compatibility.md.");
        }
    }

    /**
     * Returns the directory of the divergence marker.
     *
     * @deprecated use {@link #diverged()}
     */
    @Deprecated
    public @Nullable Path evidence() {
        return diverged;
    }

    /**
     * Returns zero, which means never.
     *
     * @deprecated members no longer give up commands
     */
    @Deprecated
    @SuppressWarnings("InlineMeSuggester")
    public Duration giveUpAfter() {
        return Duration.ZERO;
    }

    /**
     * Returns the former default: a minute, or twice the proposal timeout if that is longer.
     *
     * @deprecated members no longer give up commands
     */
    @Deprecated
    public static Duration giveUpAfter(Duration proposalTimeout) {
        Duration twice = proposalTimeout.multipliedBy(2);
        return twice.toMinutes() >= 1 ? twice : Duration.ofMinutes(1);
    }

    /**
     * Whether the time is neither zero nor at least twice the proposal timeout.
     *
     * @deprecated members no longer give up commands
     */
    @Deprecated
    @SuppressWarnings("InlineMeSuggester")
    public static boolean givesUpTooEarly(Duration giveUpAfter, Duration proposalTimeout) {
        return !giveUpAfter.isZero() && giveUpAfter.compareTo(proposalTimeout.multipliedBy(2)) < 0;
    }
}
