/** Serializes the arguments and results of commands, and upcasts the arguments of earlier versions. */
@NullMarked
package io.raftify.replication.codec;

import org.jspecify.annotations.NullMarked;
