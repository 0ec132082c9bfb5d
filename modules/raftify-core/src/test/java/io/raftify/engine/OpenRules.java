package io.raftify.engine;

import io.raftify.member.consensus.PeerMessage;
import io.raftify.member.consensus.PeerRules;
import org.jspecify.annotations.Nullable;

/** Those of a member that may say everything to everybody. */
final class OpenRules implements PeerRules {

    @Override
    public @Nullable String silence() {
        return null;
    }

    @Override
    public @Nullable String refusalOfIncoming(String peer, PeerMessage request) {
        return null;
    }

    @Override
    public @Nullable String refusalOfOutgoing(String peer, PeerMessage request) {
        return null;
    }

    @Override
    public boolean lostDisk() {
        return false;
    }
}
