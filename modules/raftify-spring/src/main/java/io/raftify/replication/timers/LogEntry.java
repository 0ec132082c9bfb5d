package io.raftify.replication.timers;

import io.raftify.node.CommittedCommand;

/** The entry that changes a row. Its time is cluster time in milliseconds. */
record LogEntry(long term, long index, long time) {

    static LogEntry of(CommittedCommand command) {
        return new LogEntry(command.term(), command.index(), command.time());
    }
}
