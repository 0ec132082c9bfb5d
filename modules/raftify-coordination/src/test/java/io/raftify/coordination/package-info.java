/** Tests of the coordination module. */
@NullMarked
package io.raftify.coordination;

import org.jspecify.annotations.NullMarked;
