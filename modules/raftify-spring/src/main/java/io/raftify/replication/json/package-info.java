/**
 * Reads the arguments and writes the results of remote calls, so that the application's JSON mapper does not alter or
 * drop values silently.
 */
@NullMarked
package io.raftify.replication.json;

import org.jspecify.annotations.NullMarked;
