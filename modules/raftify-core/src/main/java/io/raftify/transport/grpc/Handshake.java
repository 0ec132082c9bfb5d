package io.raftify.transport.grpc;

import io.grpc.Status;
import io.raftify.node.FormatVersion;
import io.raftify.transport.grpc.wire.Frame;
import io.raftify.transport.grpc.wire.Hello;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * What members tell each other first, and whether it may be believed. Both sides check the same: that the certificate is for
 * the name that the other one gives, that it is of the same cluster, and that each is the one that the other means.
 */
final class Handshake {

    private final String nodeId;
    private final String clusterName;
    private final Set<String> members;
    private final int maxPayloadBytes;
    private final boolean secured;
    private final long incarnation = ThreadLocalRandom.current().nextLong();
    private volatile String joinsFrom = "";
    private volatile Function<String, @Nullable String> knownDisks = peer -> null;

    /**
     * @param members the node ids of all other members, as they are now
     * @param secured whether members show certificates
     */
    Handshake(String nodeId, String clusterName, Set<String> members, int maxPayloadBytes, boolean secured) {
        this.nodeId = nodeId;
        this.clusterName = clusterName;
        this.members = members;
        this.maxPayloadBytes = maxPayloadBytes;
        this.secured = secured;
    }

    /** @param address of this member, for those that do not know it; empty if it does not want to join them */
    void joinFrom(String address) {
        joinsFrom = address;
    }

    void knownDisks(Function<String, @Nullable String> byPeer) {
        knownDisks = byPeer;
    }

    Frame to(String peer) {
        Hello.Builder hello = Hello.newBuilder()
                .setProtocolVersion(FormatVersion.WRITTEN)
                .setClusterName(clusterName)
                .setNodeId(nodeId)
                .setPeerId(peer)
                .setIncarnation(incarnation)
                .setMaxPayloadBytes(maxPayloadBytes)
                .setJoinsFrom(joinsFrom);
        String disk = knownDisks.apply(peer);
        if (disk != null) {
            hello.setKnownDisk(disk);
        }
        return Frame.newBuilder().setHello(hello).build();
    }

    /** Why a member that called must be refused, or null if it is welcome. */
    @Nullable Status refusalOfCaller(Hello hello, @Nullable SSLSession session) {
        Status general = refusal(hello, session);
        if (general != null) {
            return general;
        }
        String caller = ForeignText.printable(hello.getNodeId());
        String wanted = ForeignText.printable(hello.getPeerId());
        if (hello.getNodeId().equals(nodeId)) {
            return refused("the address of " + wanted + " leads back to " + nodeId
                    + " itself, or two members are called " + nodeId);
        }
        // A member that is about to join knows one of them, and is called by the leader.
        if (joinsFrom.isEmpty() && !members.contains(hello.getNodeId())) {
            return refused(caller + " is not among the peers that " + nodeId + " knows: "
                    + members.stream().sorted().toList()
                    + (hello.getJoinsFrom().isEmpty()
                            ? ". To add it, start it with an empty data directory and run 'raftify add', or set raftify.cluster.join=true"
                            : ". It has asked to join, and is accepted once the leader has added it"));
        }
        if (!hello.getPeerId().equals(nodeId)) {
            return refused("this is " + nodeId + ", not " + wanted + ": the address that " + caller + " has for "
                    + wanted + " is wrong");
        }
        return null;
    }

    /** Whether a caller asks to become a member. Its name may be known, from a list or from one that was removed. */
    boolean joins(Hello hello, @Nullable SSLSession session) {
        return !hello.getJoinsFrom().isEmpty() && isForThisMember(hello, session);
    }

    /** Whether a caller passes every check except that of being among the peers. */
    boolean isForThisMember(Hello hello, @Nullable SSLSession session) {
        return hello.getPeerId().equals(nodeId) && !hello.getNodeId().equals(nodeId) && refusal(hello, session) == null;
    }

    /** Why a member that was dialled as {@code peer} must not be used, or null if it is the right one. */
    @Nullable Status refusalOfDialled(String peer, Hello hello, @Nullable SSLSession session) {
        Status general = refusal(hello, session);
        if (general != null) {
            return general;
        }
        if (!hello.getNodeId().equals(peer)) {
            return refused("the member there is " + ForeignText.printable(hello.getNodeId()) + ", not " + peer);
        }
        if (!hello.getPeerId().equals(nodeId)) {
            return refused(peer + " answered " + ForeignText.printable(hello.getPeerId()) + ", not " + nodeId);
        }
        return null;
    }

    private @Nullable Status refusal(Hello hello, @Nullable SSLSession session) {
        if (secured) {
            // first, since nothing else in the greeting is worth more than the name that it comes from
            Status refusal = MutualTls.refusalOf(hello.getNodeId(), session);
            if (refusal != null) {
                return refusal;
            }
        }
        // As unsigned, or a stranger's number would show as a negative one.
        String unreadable = FormatVersion.refusal(Integer.toUnsignedLong(hello.getProtocolVersion()));
        if (unreadable != null) {
            return refused(ForeignText.printable(hello.getNodeId()) + " and " + nodeId
                    + " do not understand each other: what the former says cannot be read by the latter, since "
                    + unreadable);
        }
        if (!hello.getClusterName().equals(clusterName)) {
            return refused("a member of cluster '" + ForeignText.printable(hello.getClusterName())
                    + "' met a member of cluster '" + clusterName + "'; check raftify.cluster.name and the peers'"
                    + " addresses"
                    // A certificate names the member, not the cluster: it was enough to get this far.
                    + (secured ? "; and let no two clusters share an authority for certificates" : ""));
        }
        return null;
    }

    private static Status refused(String why) {
        return Status.FAILED_PRECONDITION.withDescription(why);
    }
}
