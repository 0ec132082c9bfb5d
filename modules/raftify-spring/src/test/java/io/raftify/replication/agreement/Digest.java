package io.raftify.replication.agreement;

/**
 * Identifies a state, together with the running hash of all outcomes that led to it. Two digests are equal only if the states could be
 * compared and are the same.
 */
public record Digest(long value) {}
