/** The caller's side: intercepts a method call and turns it into a proposal or a read. */
@NullMarked
package io.raftify.replication.call;

import org.jspecify.annotations.NullMarked;
