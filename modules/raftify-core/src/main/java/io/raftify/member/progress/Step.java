package io.raftify.member.progress;

/** What a leader does about its own stall. */
sealed interface Step {

    Step NONE = new None();

    /** It goes on. */
    record None() implements Step {}

    /** Half of the patience is used up, so it shows its last results to the voters. This comes once for each stall. */
    record Prepare() implements Step {}

    /** It takes no entries until a successor has applied all that it has answered. */
    record Drain() implements Step {}

    /** It steps aside for that voter. */
    record Resign(String successor) implements Step {}
}
