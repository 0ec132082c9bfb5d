package io.raftify.annotation;

/**
 * One run of a {@link LeaderEffect}.
 *
 * @param id a UUID that is the same for all attempts of one scheduled effect, on every member; the receiver can deduplicate by it
 * @param term the term of the leader that runs this attempt, usable as a fencing token
 */
public record Attempt(String id, long term) {}
