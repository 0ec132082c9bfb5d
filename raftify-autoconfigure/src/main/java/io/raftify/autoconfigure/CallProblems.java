package io.raftify.autoconfigure;

import io.raftify.node.IdempotencyKeyReusedException;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.ProposalRejectedException;
import io.raftify.node.ProposalTooLargeException;
import io.raftify.node.RaftException;
import io.raftify.node.ReadUnavailableException;
import io.raftify.replication.UnsupportedArgumentException;
import java.net.URI;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.RestControllerAdvice;

/**
 * Tells HTTP clients how a call of a command or a query ended, if it had no outcome. Without an order, and so behind the
 * application's own advice. Spring passes the outermost exception as {@code thrown}.
 */
@RestControllerAdvice
class CallProblems {

    private static final String RETRY_AFTER_SECONDS = "1";

    private final boolean includeMessage;

    /** @param includeMessage whether clients get the messages of exceptions, which name members and their addresses */
    CallProblems(boolean includeMessage) {
        this.includeMessage = includeMessage;
    }

    @ExceptionHandler(ProposalRejectedException.class)
    ResponseEntity<ProblemDetail> rejected(ProposalRejectedException rejected, Throwable thrown) {
        DeclaredStatus.leaveToSpring(thrown, rejected);
        if (rejected instanceof ProposalTooLargeException) {
            return refused(HttpStatus.CONTENT_TOO_LARGE, rejected);
        }
        if (rejected instanceof IdempotencyKeyReusedException) {
            return keyReused(rejected);
        }
        if (rejected instanceof UnsupportedArgumentException) {
            return refused(HttpStatus.UNPROCESSABLE_CONTENT, rejected);
        }
        return later("rejected", "Nothing was changed", rejected);
    }

    @ExceptionHandler(ReadUnavailableException.class)
    ResponseEntity<ProblemDetail> unreadable(ReadUnavailableException unreadable, Throwable thrown) {
        DeclaredStatus.leaveToSpring(thrown, unreadable);
        return later("read-unavailable", "Not readable now", unreadable);
    }

    @ExceptionHandler(OutcomeUnknownException.class)
    ResponseEntity<ProblemDetail> unknown(OutcomeUnknownException unknown, Throwable thrown) {
        DeclaredStatus.leaveToSpring(thrown, unknown);
        ProblemDetail problem = problem(
                HttpStatus.GATEWAY_TIMEOUT,
                "outcome-unknown",
                "Whether it was done is not known",
                "It may have been done, or may be yet.",
                unknown);
        problem.setProperty("commandId", unknown.commandId());
        return ResponseEntity.of(problem).build();
    }

    private ResponseEntity<ProblemDetail> refused(HttpStatus status, RaftException why) {
        return ResponseEntity.of(problem(
                        status, "refused", "Nothing was changed", "The same request will be refused again.", why))
                .build();
    }

    private ResponseEntity<ProblemDetail> keyReused(RaftException why) {
        ProblemDetail problem = problem(
                HttpStatus.UNPROCESSABLE_CONTENT,
                "refused",
                "This key already has an outcome",
                "This request did not run. An earlier request had the same key with other arguments. It may have taken effect, or may"
                        + " have been refused. Repeat that request to get its outcome.",
                why);
        return ResponseEntity.of(problem).build();
    }

    private ResponseEntity<ProblemDetail> later(String type, String title, RaftException why) {
        ProblemDetail problem = problem(
                HttpStatus.SERVICE_UNAVAILABLE,
                type,
                title,
                "The same request may be made again, a little later.",
                why);
        return ResponseEntity.of(problem)
                .header(HttpHeaders.RETRY_AFTER, RETRY_AFTER_SECONDS)
                .build();
    }

    private ProblemDetail problem(HttpStatus status, String type, String title, String detail, RaftException why) {
        ProblemDetail problem = ProblemDetail.forStatusAndDetail(status, includeMessage ? why.getMessage() : detail);
        problem.setType(URI.create("urn:problem:" + type));
        problem.setTitle(title);
        return problem;
    }
}
