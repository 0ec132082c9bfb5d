package io.raftify.replication;

/**
 * What becomes of the findings of the look through the bytecode of replicated beans, made when the application starts: of
 * commands that would do different things on different members, and of state that is touched outside commands. Commands
 * that are called past their proxy are refused whatever is chosen here.
 */
public enum DeterminismCheck {
    /** No finding is reported. The bytecode is still checked for mistakes that fail the start at every level. */
    OFF,
    /** Each finding is a warning in the log. A command may also be called inside a database transaction. */
    WARN,

    /**
     * The application does not start with any finding. This is the default.
     *
     * @since 0.1.0
     */
    STRICT
}
