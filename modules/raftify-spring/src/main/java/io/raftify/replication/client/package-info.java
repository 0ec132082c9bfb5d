/** Client mode: sends the calls of replicated beans to the members of a cluster. */
@NullMarked
package io.raftify.replication.client;

import org.jspecify.annotations.NullMarked;
