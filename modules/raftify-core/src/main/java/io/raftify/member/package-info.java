/**
 * The implementation of {@link io.raftify.node.RaftNode}, and its factory. Each feature has a subpackage, and none of them
 * is supported API.
 */
@NullMarked
package io.raftify.member;

import org.jspecify.annotations.NullMarked;
