/** Reports the timing of calls and of the running command to logs, traces and meters. */
@NullMarked
package io.raftify.replication.observe;

import org.jspecify.annotations.NullMarked;
