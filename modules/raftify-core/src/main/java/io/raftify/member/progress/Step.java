package io.raftify.member.progress;

/** What a leader does about its own stall. */
sealed interface Step {

    /** Whether it appends a note, which shows its last results to the voters. */
    default boolean notes() {
        return false;
    }

    /** It goes on. */
    record None() implements Step {}

    /** Half of the patience is used up, so it appends a note. This comes again after each further answer. */
    record Prepare() implements Step {

        @Override
        public boolean notes() {
            return true;
        }
    }

    /** It takes no commands until a successor has applied and checked all that it has answered. */
    record Drain(boolean notes) implements Step {}

    /** It steps aside for that voter. */
    record Resign(String successor) implements Step {}
}
