package io.raftify.member;

import io.raftify.node.PeerAddress;
import io.raftify.transport.MemberTransport;
import java.util.Map;
import java.util.Set;

/** To every peer there is a connection; what becomes of a call is up to the test. */
public abstract class ConnectedTransport implements MemberTransport {

    @Override
    public void start(InboundHandler handler) {}

    @Override
    public void peers(Set<String> peers, Map<String, PeerAddress> addresses) {}

    @Override
    public boolean connected(String peer) {
        return true;
    }

    @Override
    public PeerConnection connection(String peer) {
        return new PeerConnection("test", true, null);
    }

    @Override
    public void close() {}
}
