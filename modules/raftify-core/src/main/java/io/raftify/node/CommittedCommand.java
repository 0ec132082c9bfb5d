package io.raftify.node;

/**
 * A command of the log, as every member's state machine gets it.
 *
 * @param index of its entry, greater than that of every command before
 * @param term of its entry
 * @param time cluster time when the leader appended it, in milliseconds since 1970; never goes back from one command
 *     to the next
 * @param id names the command, on every member and for ever
 * @param proposer the node id of the member on which it was proposed
 * @param bytes what was proposed; the state machine's own from now on
 */
@SuppressWarnings("ArrayRecordComponent")
public record CommittedCommand(long index, long term, long time, String id, String proposer, byte[] bytes) {}
