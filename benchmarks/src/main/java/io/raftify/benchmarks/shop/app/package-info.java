/** A small shop, written as the guide teaches. */
@NullMarked
package io.raftify.benchmarks.shop.app;

import org.jspecify.annotations.NullMarked;
