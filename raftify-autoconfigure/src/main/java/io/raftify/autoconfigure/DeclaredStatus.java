package io.raftify.autoconfigure;

import io.raftify.node.RaftException;
import org.jspecify.annotations.NullMarked;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.web.ErrorResponse;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.util.DisconnectedClientHelper;

/**
 * Leaves the response to Spring if an exception around a failed call declares its own HTTP status. The request may have had other
 * effects, so "Nothing was changed" could be wrong. That also holds where Spring ignores the status and answers 500.
 */
@NullMarked
final class DeclaredStatus {

    private DeclaredStatus() {}

    /**
     * Throws if an exception around the failure declares a status. After an exception handler has thrown, MVC and WebFlux both continue
     * with their default handling of the original exception.
     *
     * @param thrown the outermost exception, which is the failure itself or has it among its causes
     */
    static void leaveToSpring(Throwable thrown, RaftException failure) {
        if (!isDeclaredAround(thrown, failure)) {
            return;
        }
        if (DisconnectedClientHelper.isClientDisconnectedException(failure)) {
            // Spring would conclude from this failure that the HTTP client has gone, and answer 200.
            throw new IllegalStateException("raftify leaves the response to Spring, because an exception around "
                    + failure.getClass().getSimpleName() + " declares its own status. No action is needed.");
        }
        // Spring logs no warning if a handler throws the exception that it was given.
        throw failure;
    }

    @SuppressWarnings("ReferenceEquality") // The search ends at this very exception.
    private static boolean isDeclaredAround(Throwable thrown, RaftException failure) {
        for (Throwable wrapper = thrown; wrapper != null && wrapper != failure; wrapper = wrapper.getCause()) {
            // A ResponseStatusException is an ErrorResponse.
            if (wrapper instanceof ErrorResponse
                    || AnnotatedElementUtils.hasAnnotation(wrapper.getClass(), ResponseStatus.class)) {
                return true;
            }
        }
        return false;
    }
}
