package io.raftify.replication.encoding.format;

/**
 * Why the values of a type cannot be written and read back unchanged.
 *
 * @param clause the path to the cause, and the cause, for a message
 * @param inField whether that path begins at a field
 */
public record TypeProblem(String clause, boolean inField) {

    /** Begins each step of a path that is a field. */
    public static final String FIELD = "its field ";
}
