/** Teaches raftify the types of other libraries. */
@NullMarked
package io.raftify.convert;

import org.jspecify.annotations.NullMarked;
