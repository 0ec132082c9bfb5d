/** The types that can be keys of a stored map, and their order-preserving encoding. */
@NullMarked
package io.raftify.replication.stored.keys;

import org.jspecify.annotations.NullMarked;
