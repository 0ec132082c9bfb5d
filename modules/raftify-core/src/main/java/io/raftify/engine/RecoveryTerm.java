package io.raftify.engine;

/**
 * The term in which a restored or recovered cluster begins. Terms are fencing tokens, and nothing on the disk shows how far the replaced
 * cluster, or an earlier restore of the same backup, has counted. The wall clock in milliseconds outruns any elections, and stays 69 years
 * below {@link io.raftify.member.consensus.TermLimit}.
 */
final class RecoveryTerm {

    private RecoveryTerm() {}

    static long atLeast(long known) {
        return Math.max(known, System.currentTimeMillis());
    }
}
