package io.raftify.annotation;

/**
 * One run of a {@link LeaderEffect}. Its {@link #position()} and {@link #number()} are not components, so {@code equals} and JSON leave them
 * out.
 *
 * <p>Restored effects keep their positions, and new effects get higher ones. A retried dead letter keeps its id, but
 * joins the end of the queue with a new position.
 *
 * @param id a UUID that is the same for all attempts of one scheduled effect, on every member; the receiver can deduplicate by it
 * @param term the term of the leader that runs this attempt, usable as a fencing token
 */
public record Attempt(String id, long term) {

    /**
     * Creates an attempt with a position and a number, as a unit test of an effect needs.
     *
     * @param position negative for none
     * @since 0.1.0
     */
    public static Attempt of(String id, long term, long position, int number) {
        Attempt attempt = new Attempt(id, term);
        AttemptDetails.attach(attempt, position, number);
        return attempt;
    }

    /**
     * Greater for each later effect of the same key, and of the same task if that is {@linkplain LeaderEffect#ordered ordered}. A receiver
     * that refuses every position below the last one that it accepted thereby fences a former leader. The effect should then throw, because
     * a new cluster has lower positions too. All attempts of an effect have the same position, until an operator
     * retries its dead letter.
     *
     * @throws IllegalStateException if this attempt was created by the constructor, or without a position
     * @since 0.1.0
     */
    public long position() {
        long position = AttemptDetails.of(this).position();
        if (position < 0) {
            throw new IllegalStateException(
                    "This attempt has no position, because Attempt.of received a negative one. Pass zero or more.");
        }
        return position;
    }

    /**
     * Counts the attempts of one effect: 1 for the first, and one more after each recorded failure.
     *
     * @throws IllegalStateException if this attempt was created by the constructor
     * @since 0.1.0
     */
    public int number() {
        return AttemptDetails.of(this).number();
    }
}
