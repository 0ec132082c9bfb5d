package io.raftify.deployment;

/** What a caller was told. */
record Answer(Kind kind, String text) {

    enum Kind {
        RETURNED,
        /** The command's own exception. */
        THREW,
        UNSUPPORTED,
        REJECTED,
        UNKNOWN,
        /** An exception that no fault explains. */
        UNEXPECTED
    }

    static Answer parse(String line) {
        String[] parts = line.split(" ", 2);
        return new Answer(Kind.valueOf(parts[0]), parts[1]);
    }

    boolean returned() {
        return kind == Kind.RETURNED;
    }

    boolean failed() {
        return kind != Kind.RETURNED && kind != Kind.THREW;
    }
}
