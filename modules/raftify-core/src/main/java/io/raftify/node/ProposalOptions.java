package io.raftify.node;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Options for one blocking call of a command without an idempotency key. They are meant for libraries that keep leases, and apply to
 * the first command that the current thread proposes inside the given call.
 *
 * @since 0.1.0
 */
public final class ProposalOptions {

    private static final ThreadLocal<@Nullable ProposalOptions> NEXT = new ThreadLocal<>();

    private final boolean priority;
    private final Duration patience;
    private final @Nullable Duration timeout;
    private final boolean outlastsElection;
    private volatile boolean committed;

    private ProposalOptions(boolean priority, Duration patience, @Nullable Duration timeout, boolean outlastsElection) {
        this.outlastsElection = outlastsElection;
        this.priority = priority;
        this.patience = patience;
        this.timeout = timeout;
    }

    /**
     * Calls a command that may fail earlier than its own timeout, with the same exceptions.
     *
     * @param patience the call fails after this time, unless a quorum has confirmed the leader in the meantime
     * @param timeout the call fails after this time in any case; null keeps the command's timeout, which is never extended
     */
    public static <T> T withDeadline(Duration patience, @Nullable Duration timeout, Supplier<T> call) {
        return new ProposalOptions(false, patience, timeout, false).around(call);
    }

    /**
     * Like {@link #withDeadline}, but on a member both times are extended by up to four election timeouts while a majority of the voters
     * answers and has no leader.
     *
     * @since 0.1.0
     */
    public static <T> T withDeadlineAfterElection(Duration patience, @Nullable Duration timeout, Supplier<T> call) {
        return new ProposalOptions(false, patience, timeout, true).around(call);
    }

    /**
     * Calls a command that does not wait for the application's work. It has its own limit of pending commands, and may overtake commands
     * that are not in the log yet.
     *
     * @param patience how long to wait for the result, if the command is known to be committed
     * @return the result, which must not be null; empty if the command is committed, but its result is late. It is then applied before
     *     every command that is proposed afterwards
     */
    public static <T> Optional<T> withPriority(Duration patience, Supplier<T> call) {
        ProposalOptions options = new ProposalOptions(true, patience, null, false);
        try {
            return Optional.of(options.around(call));
        } catch (OutcomeUnknownException late) {
            if (options.committed) {
                return Optional.empty();
            }
            throw late;
        }
    }

    private <T> T around(Supplier<T> call) {
        NEXT.set(this);
        try {
            return call.get();
        } finally {
            NEXT.remove();
        }
    }

    /** For implementations of {@link RaftNode}: removes and returns the options of the current thread; null if it has none. */
    public static @Nullable ProposalOptions take() {
        ProposalOptions options = NEXT.get();
        if (options != null) {
            NEXT.remove();
        }
        return options;
    }

    /** Whether these are the options of {@link #withPriority}. */
    public boolean hasPriority() {
        return priority;
    }

    /**
     * Whether these are the options of {@link #withDeadlineAfterElection}.
     *
     * @since 0.1.0
     */
    public boolean outlastsElection() {
        return outlastsElection;
    }

    /** The patience that the caller has given, counted from the proposal. */
    public Duration patience() {
        return patience;
    }

    /** Returns the timeout for a command that has the given one. */
    public Duration limit(Duration commandTimeout) {
        return timeout != null && timeout.compareTo(commandTimeout) < 0 ? timeout : commandTimeout;
    }

    /** For implementations of {@link RaftNode}: reports that the call is about to end without a result, but is committed. */
    public void markCommitted() {
        committed = true;
    }
}
