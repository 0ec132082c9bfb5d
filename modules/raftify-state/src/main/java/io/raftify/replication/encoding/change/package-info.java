/**
 * Reads a value that another version of its type has written.
 *
 * <p>A build refuses a wrapper that it cannot tell from a map with one entry. That happens after a rollback if the value was wrapped
 * together with another change, and can happen in a build that removes a wrapper. The effect depends on where the value is:
 *
 * <ul>
 *   <li>In an argument in the log, the member cannot run that command. It copies a peer's state if it can, and otherwise parks.
 *   <li>In a result, the caller gets {@code OutcomeUnknownException}.
 *   <li>In an event, a client's listeners get a {@code Resync} instead.
 *   <li>In a field of an exception that this build unwraps, the caller gets a {@code RemoteCommandException}.
 * </ul>
 *
 * <p>When a map becomes a class, a field without a key counts as an added field, and a key without a field counts as a removed field. A map
 * with one entry can lose its key when it becomes a Kotlin value class, because the key looks like a former name of the class's property.
 *
 * <p>Entry points: {@code Conversions} converts a stored tree; {@code TypeChanges} reads and compares the values of calls, and fills
 * added fields.
 */
@NullMarked
package io.raftify.replication.encoding.change;

import org.jspecify.annotations.NullMarked;
