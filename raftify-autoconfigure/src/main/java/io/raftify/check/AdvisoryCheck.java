package io.raftify.check;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.NestedExceptionUtils;

/**
 * Runs a startup check that only logs, so that its failure cannot stop the start. Such a check must not create beans either, unless it
 * checks security and needs them. Internal to raftify.
 *
 * @since 0.1.0
 */
public final class AdvisoryCheck {

    private static final Logger log = LoggerFactory.getLogger(AdvisoryCheck.class);

    private AdvisoryCheck() {}

    /**
     * Runs the check. If it fails, logs a warning instead of throwing.
     *
     * @param subject what is checked, such as "the obsolete properties"
     * @return whether the check ran to its end
     */
    public static boolean run(String subject, Runnable check) {
        try {
            check.run();
            return true;
        } catch (RuntimeException | LinkageError failure) {
            log.warn(
                    "raftify could not check {}, and the start continues. To get this check, fix the cause: {}",
                    subject,
                    NestedExceptionUtils.getMostSpecificCause(failure).toString());
            log.debug("The check of {} failed", subject, failure);
            return false;
        }
    }
}
