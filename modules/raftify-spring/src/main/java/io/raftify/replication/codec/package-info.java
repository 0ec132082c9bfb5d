/** Serializes the arguments, results and exception fields of commands, and upcasts the arguments of earlier versions. */
@NullMarked
package io.raftify.replication.codec;

import org.jspecify.annotations.NullMarked;
