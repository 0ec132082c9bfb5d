package io.raftify.replication;

/**
 * Application event: this member may have missed events of commands, so listeners must query the state again. It follows
 * startup, the installation of a snapshot and an overflow of the event queue, in order with the other events.
 *
 * <p>For all of its clients together, a member buffers 10,000 events or 16 MiB. A client that is further behind
 * receives this event. A member resets the stream of a client that has not read it for 30 s.
 *
 * <p>It also follows when a standby has copied the state instead of running the commands, and when a member of another
 * build has produced other events than the leader. Events that cannot be serialized count as different. Once more than
 * half of the heap is in use, a member can drop queued events to free memory, and publishes this event instead.
 *
 * <p>A client gets its events over a stream from one member. If that member is silent or behind for three seconds, the
 * client connects to another, and publishes this event.
 *
 * <p>On a client, it also replaces an event that cannot be serialized, that exceeds 1 MiB, or whose class the client
 * lacks.
 *
 * <p>The events of a diverged member can carry wrong values. This event follows when the member is repaired, unless it
 * stops first.
 *
 * @param index the local state includes at least the log entries up to this one
 */
public record Resync(long index) {}
