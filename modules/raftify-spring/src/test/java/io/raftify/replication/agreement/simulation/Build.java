package io.raftify.replication.agreement.simulation;

/**
 * A version of the simulated application.
 *
 * @param id 1, 2 or 3, which are called X, Y and Z
 * @param rule builds with the same rule compute the same, so the edit between them is harmless
 * @param fields the optional fields that this build has, as bits
 * @param strict whether it refuses a state with data in another field, instead of dropping that data
 */
record Build(int id, int rule, int fields, boolean strict) {

    static final int ALL_FIELDS = 0b11;

    boolean has(int field) {
        return (fields & (1 << field)) != 0;
    }

    @Override
    public String toString() {
        return "XYZ".charAt(id - 1) + "(rule " + rule + (fields == ALL_FIELDS ? "" : ", fields " + fields)
                + (strict ? ", strict" : "") + ")";
    }
}
