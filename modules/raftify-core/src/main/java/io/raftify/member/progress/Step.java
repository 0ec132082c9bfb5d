package io.raftify.member.progress;

/** What a leader does about its own stall. */
sealed interface Step {

    /** It goes on. */
    record None() implements Step {}

    /** It goes on too, because its voters have long given no proofs that they can elect a successor. */
    record AwaitProofs() implements Step {}

    /** It takes no commands until a successor has applied and checked all that it has answered. */
    record Drain() implements Step {}

    /** It steps aside for that voter. */
    record Resign(String successor) implements Step {}
}
