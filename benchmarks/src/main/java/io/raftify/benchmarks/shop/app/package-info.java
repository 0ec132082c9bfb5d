/** A small shop, written as the guide teaches. The transactions state {@code atomic = true}, so that a baseline of preview 11 rolls them back too. */
@NullMarked
package io.raftify.benchmarks.shop.app;

import org.jspecify.annotations.NullMarked;
