/**
 * The rules that decide whose state counts. {@link io.raftify.replication.agreement.Agreement} holds all of them, and the other types
 * are its inputs and outputs.
 */
@NullMarked
package io.raftify.replication.agreement;

import org.jspecify.annotations.NullMarked;
