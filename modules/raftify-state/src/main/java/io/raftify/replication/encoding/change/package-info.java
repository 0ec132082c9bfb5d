/**
 * Reads a value that another version of its type has written.
 *
 * <p>Entry points: {@code Conversions} converts a stored tree; {@code TypeChanges} reads and compares the values of calls, and fills
 * added fields.
 */
@NullMarked
package io.raftify.replication.encoding.change;

import org.jspecify.annotations.NullMarked;
