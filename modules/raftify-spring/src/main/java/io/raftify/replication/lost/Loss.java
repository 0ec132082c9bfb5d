package io.raftify.replication.lost;

/** The ways to lose a change. */
enum Loss {
    /** The caller changed a copy that it had received. */
    RETURNED_COPY,
    /** A command changed an argument that was a copy of the state. */
    UNSTORED_ARGUMENT,
    /** The caller changed its own object after a command had stored a copy of it. */
    STORED_ARGUMENT;

    /** Gives the cause and the action. */
    String explain(String method, String caller) {
        return switch (this) {
            case RETURNED_COPY ->
                method + " returned that copy to " + caller
                        + ". Make the change in a command that takes the object's id and looks it up in the state."
                        + " Do not save the copy instead: concurrent requests would overwrite each other's changes.";
            case UNSTORED_ARGUMENT ->
                caller + " passed that copy to " + method
                        + ", which changed it and did not store it."
                        + " Let the command take the object's id, look the object up in the state, and change that object.";
            case STORED_ARGUMENT ->
                caller + " had passed the object to " + method
                        + ", which stored its own copy."
                        + " If the object is new, make the change before that call."
                        + " Otherwise make it in a command that takes the object's id and looks it up in the state.";
        };
    }
}
