package io.raftify.replication;

/**
 * Application event: this member may have missed events of commands, so listeners must query the state again. It follows
 * startup, the installation of a snapshot and an overflow of the event queue, in order with the other events.
 *
 * <p>For all of its clients together, a member buffers 10,000 events or 16 MiB. A client that is further behind
 * receives this event. A member resets the stream of a client that has not read it for 30 s.
 *
 * @param index the local state includes at least the log entries up to this one
 */
public record Resync(long index) {}
