package io.raftify.replication;

/**
 * What becomes of the findings of the look through the bytecode of replicated beans, made when the application starts: of
 * commands that would do different things on different members, and of state that is touched outside commands. Commands
 * that are called past their proxy are refused whatever is chosen here.
 */
public enum DeterminismCheck {
    /** No finding is reported. The bytecode is still checked for mistakes that fail the start at every level. */
    OFF,
    /** Each finding is a warning in the log. */
    WARN,
    /** The application does not start with findings in a bean's own packages or in its values. Other findings are warnings. */
    FAIL,

    /**
     * The application does not start with any finding, including those in other packages, jars, injected beans and advice. The
     * exception is a finding of a check that was added or widened after this level was released. It is only logged.
     *
     * @since 0.1.0
     */
    STRICT
}
