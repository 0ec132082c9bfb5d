/** Records what applying the log produced, and checks a later replay against that record. */
@NullMarked
package io.raftify.replication.replay;

import org.jspecify.annotations.NullMarked;
