/** Tells which job or effect the current thread runs. Internal to raftify. */
@NullMarked
package io.raftify.leadership.work;

import org.jspecify.annotations.NullMarked;
