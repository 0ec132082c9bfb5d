package io.raftify.autoconfigure;

import io.raftify.replication.CommandListener;

/** The value of the {@code outcome} tag of meters and observations. */
final class OutcomeTag {

    private OutcomeTag() {}

    static String of(CommandListener.Outcome outcome) {
        return switch (outcome) {
            case VALUE -> "value";
            case EXCEPTION -> "exception";
            case REJECTED -> "rejected";
            case UNKNOWN -> "unknown";
        };
    }
}
