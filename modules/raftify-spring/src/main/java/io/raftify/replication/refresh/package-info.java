/** Finds the settings that Spring Cloud can change while commands read them, and protects a single member's data from such a change. */
@NullMarked
package io.raftify.replication.refresh;

import org.jspecify.annotations.NullMarked;
