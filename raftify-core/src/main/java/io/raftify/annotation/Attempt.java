package io.raftify.annotation;

/**
 * One run of a {@link LeaderEffect}.
 *
 * @param id a UUID that is the same for all attempts of one scheduled effect, on every member; the receiver can deduplicate by it
 * @param term the term of the leader that runs this attempt
 * @param position greater for each later effect of the same key, and of the same task if that is {@linkplain LeaderEffect#ordered
 *     ordered}. A receiver that ignores every position up to the last one that it accepted thereby fences a former leader. It needs
 *     64 bits. From format level 3 on, all attempts of an effect have the same position until an operator retries its dead letter
 * @param number 1 for the first attempt, and one more after each recorded failure
 */
public record Attempt(String id, long term, long position, int number) {

    /** A first attempt at position 0. */
    public Attempt(String id, long term) {
        this(id, term, 0, 1);
    }
}
