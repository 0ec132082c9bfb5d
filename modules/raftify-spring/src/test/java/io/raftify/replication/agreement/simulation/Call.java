package io.raftify.replication.agreement.simulation;

import java.util.List;

/** The commands of the simulated application, by what can make members differ. */
enum Call {
    /** Every member computes the same. */
    PLAIN,
    /** The result depends on the build's rule, but the state does not. */
    RESULT,
    /** The state depends on the build's rule, and there is no result. */
    VOID,
    /** The result shows the state. */
    READ,
    /** Writes the first optional field, if the build has it. */
    FIRST_FIELD,
    /** Writes the second optional field, if the build has it. */
    SECOND_FIELD,
    /** The result and the state depend on a hidden input, such as a clock or a setting that is not part of the build. */
    INPUT_RESULT,
    /** The state depends on a hidden input, and there is no result. */
    INPUT_VOID,
    /** The result differs in every process, but the state does not, as with a clock reading that is only returned. */
    VARYING_RESULT;

    private static final List<Call> ALL = List.of(values());

    static Call of(int number) {
        return ALL.get(number);
    }

    /** The argument by which a step names this call. */
    int number() {
        return ALL.indexOf(this);
    }
}
