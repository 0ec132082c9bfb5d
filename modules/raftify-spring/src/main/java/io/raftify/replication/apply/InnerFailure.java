package io.raftify.replication.apply;

import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.support.MemberBreakdownError;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The exception of an inner command that may have left a part of its changes. It fails the outermost command, even if that one catches it.
 *
 * @param reason a clause about the inner command
 */
@NullMarked
record InnerFailure(ReplicatedMethod outer, ReplicatedMethod inner, Throwable thrown, String reason) {

    private static final Logger log = LoggerFactory.getLogger(InnerFailure.class);

    /**
     * Returns the exception as the outcome of an outer command that has returned normally, with an explanation as a suppressed exception.
     *
     * @param logged the pairs of commands that the log has named already. This adds its own pair
     */
    Throwable asOutcome(Set<String> logged) {
        if (new Throwable().getStackTrace().length == 0) {
            throw new MemberBreakdownError(
                    "the " + outer + " caught an exception of the " + inner
                            + ", but this JVM records no stack traces, so it may"
                            + " decide the outcome differently. Remove -XX:-StackTraceInThrowable from its options",
                    new Error());
        }
        String explanation = "The " + outer + " failed and was rolled back, although it caught the "
                + thrown.getClass().getName() + " of the " + inner
                + ". A part of that inner command might have stayed, because " + reason
                + ". Let the inner command make all checks before its first write, and throw its own exception there."
                + " Otherwise send one command for each item.";
        // A constant or a Kotlin object is thrown many times.
        if (Stream.of(thrown.getSuppressed()).noneMatch(CaughtException.class::isInstance)) {
            thrown.addSuppressed(new CaughtException(explanation));
        }
        if (logged.add(outer.command() + " " + inner.command())) {
            log.warn("{} This is logged once for each pair of commands.", explanation);
        }
        return thrown;
    }

    private static final class CaughtException extends Exception {

        private static final long serialVersionUID = 1L;

        CaughtException(String explanation) {
            super(explanation, null, false, false);
        }
    }
}
