/** Measures a large stored map against a small heap map and against etcd. */
@NullMarked
package io.raftify.benchmarks.stored;

import org.jspecify.annotations.NullMarked;
