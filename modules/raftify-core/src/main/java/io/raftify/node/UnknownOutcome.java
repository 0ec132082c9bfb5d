package io.raftify.node;

import org.jspecify.annotations.Nullable;

/**
 * A command whose outcome is unknown, and the means to resolve it.
 *
 * @deprecated pass the command ID and a {@code Callable} to {@link OutcomeUnknownException}
 */
@Deprecated
public interface UnknownOutcome {

    /** See {@link OutcomeUnknownException#commandId()}. */
    String commandId();

    /** See {@link OutcomeUnknownException#resolve()}. */
    @Nullable Object resolve() throws Exception;
}
