/**
 * The interface between a member and its Raft engine. The member calls {@link io.raftify.member.consensus.Consensus}, and
 * the engine calls {@link io.raftify.member.consensus.Replica} and {@link io.raftify.member.consensus.PeerRules}.
 */
@NullMarked
package io.raftify.member.consensus;

import org.jspecify.annotations.NullMarked;
