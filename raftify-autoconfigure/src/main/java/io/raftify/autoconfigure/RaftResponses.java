package io.raftify.autoconfigure;

import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.ProposalRejectedException;
import io.raftify.node.RaftException;
import io.raftify.node.ReadUnavailableException;
import org.springframework.http.ProblemDetail;
import org.springframework.http.ResponseEntity;

/**
 * The HTTP responses for failed calls, for Spring MVC and WebFlux. An application needs this class only if it has a handler for
 * {@code Exception}, which hides raftify's own handlers. Add this method to the class of that handler:
 *
 * <pre>
 * &#64;ExceptionHandler
 * ResponseEntity&lt;ProblemDetail&gt; raftify(RaftException failure) {
 *     return RaftResponses.of(failure);
 * }
 * </pre>
 *
 * <p>Spring then gives an exception that wraps a failed call to the handler for {@code Exception}. If no handler of the class matches
 * the wrapper, the method above gets the cause. {@link #of} sees only that cause, and so ignores a status that the wrapper declares.
 *
 * <p>An exception's message names members, so {@link #of} omits it. raftify's own handlers include it only if
 * {@code spring.web.error.include-message} is {@code always}. They leave a failed call to Spring if an exception around it declares its
 * own status, as an {@code ErrorResponse} or with {@code @ResponseStatus}.
 *
 * @since 0.1.0
 */
public final class RaftResponses {

    private static final CallProblems PROBLEMS = new CallProblems(false);

    private RaftResponses() {}

    /**
     * Returns the response for the exception, such as 503 with {@code Retry-After} for a refusal, or 504 for an unknown outcome. The
     * response never includes the exception's message, which names members. Thread-safe.
     *
     * @throws RaftException the argument itself, if it is not the failure of a command or a query. Spring then treats it as unhandled
     * @since 0.1.0
     */
    public static ResponseEntity<ProblemDetail> of(RaftException failure) {
        if (failure instanceof ProposalRejectedException rejected) {
            return PROBLEMS.rejected(rejected, failure);
        }
        if (failure instanceof ReadUnavailableException unreadable) {
            return PROBLEMS.unreadable(unreadable, failure);
        }
        if (failure instanceof OutcomeUnknownException unknown) {
            return PROBLEMS.unknown(unknown, failure);
        }
        throw failure;
    }
}
