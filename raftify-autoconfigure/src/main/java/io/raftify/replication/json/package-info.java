/** Adapts the application's JSON mapper to remote calls, so that it does not alter or drop values silently. Internal. */
@NullMarked
package io.raftify.replication.json;

import org.jspecify.annotations.NullMarked;
