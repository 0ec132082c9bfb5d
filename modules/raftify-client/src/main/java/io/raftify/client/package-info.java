/** Calls an application's replicated beans from other programs. */
@NullMarked
package io.raftify.client;

import org.jspecify.annotations.NullMarked;
