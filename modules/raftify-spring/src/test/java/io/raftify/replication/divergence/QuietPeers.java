package io.raftify.replication.divergence;

import org.jspecify.annotations.NullMarked;

/** The context of a member that has heard of no peer with other code. */
@NullMarked
final class QuietPeers implements Answers.Context {

    @Override
    public boolean anyPeerRunsOtherCode() {
        return false;
    }

    @Override
    public String unverified() {
        return "unverified";
    }

    @Override
    public void leadsUnverified() {}
}
