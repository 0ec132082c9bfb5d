/** The read-only web console. Its types are internal to raftify. */
@NullMarked
package io.raftify.console;

import org.jspecify.annotations.NullMarked;
