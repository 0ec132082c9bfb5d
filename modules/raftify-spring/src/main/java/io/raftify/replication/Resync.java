package io.raftify.replication;

/**
 * Application event: this member may have missed events of commands, so listeners must query the state again. It follows
 * startup, the installation of a snapshot and an overflow of the event queue, in order with the other events.
 *
 * @param index the local state includes at least the log entries up to this one
 */
public record Resync(long index) {}
