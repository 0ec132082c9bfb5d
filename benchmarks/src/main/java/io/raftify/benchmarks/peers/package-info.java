/** Measures a bean beside etcd, PostgreSQL and Aeron Cluster. */
@NullMarked
package io.raftify.benchmarks.peers;

import org.jspecify.annotations.NullMarked;
