/** Holds a command back until every member runs a version of the application that can apply it. */
@NullMarked
package io.raftify.replication.admission;

import org.jspecify.annotations.NullMarked;
