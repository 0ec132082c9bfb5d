/** Measures client mode and {@code RaftClient} beside etcd. */
@NullMarked
package io.raftify.benchmarks.clients;

import org.jspecify.annotations.NullMarked;
