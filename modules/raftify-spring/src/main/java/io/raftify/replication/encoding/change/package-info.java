/**
 * Reads a value that another version of its type has written.
 */
@NullMarked
package io.raftify.replication.encoding.change;

import org.jspecify.annotations.NullMarked;
