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
                        + ". Make the change in a command, or pass the copy to one."
                        + " That command must look the object up in the state or store the copy, because its arguments are copies too.";
            case UNSTORED_ARGUMENT ->
                caller + " passed that copy to " + method
                        + ", which changed it and did not store it."
                        + " Look the object up in the state inside the command, and change that object.";
            case STORED_ARGUMENT ->
                caller + " had passed the object to " + method
                        + ", which stored its own copy."
                        + " Make the change before that call, or in a command that looks the object up in the state.";
        };
    }
}
