package io.raftify.replication.agreement;

/**
 * A member's word that it has shown nothing after {@code exposed}, and that it will show nothing more until a seal covers
 * {@code command}. The promise is on its disk, so it also binds a later run with another build.
 *
 * @param command the last command of the log
 * @param exposed the last command whose effect may have left the member, in this run or an earlier one
 * @param repeated the last entry up to which the member has the outcomes that callers received; -1 if it contradicts the log
 * @param outcomes the member's running hash after {@code command}, including the details
 */
public record MemberPromise(long command, long exposed, long repeated, long outcomes) {

    /** Whether everything that the other member has shown stays true if this member's state counts. */
    boolean keepsAnswersOf(MemberPromise other) {
        if (repeated < 0 || command != other.command) {
            return false;
        }
        // The other member can check its own answers, and then vouches for every member that has computed the same.
        return other.exposed <= repeated || (other.exposed <= other.repeated && outcomes == other.outcomes);
    }
}
