package io.raftify.transport;

import com.google.protobuf.ByteString;
import io.raftify.node.PeerAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Carries calls between this member and its peers, which are named by node id.
 *
 * <p><b>Order.</b> Calls that one thread makes to one peer reach the peer's {@link InboundHandler} in the order in
 * which they were made, as long as the stream to it holds; a call is delivered at most once. Answers may come in any
 * order.
 *
 * <p><b>Bounds.</b> Every call ends by its timeout. What waits to be sent to one peer is bounded; beyond that a call
 * fails at once with {@link CallFailure.Kind#NOT_SENT}.
 */
public interface MemberTransport extends AutoCloseable {

    /**
     * Binds the member's own address and begins to connect to its peers.
     *
     * @param handler gets every call of a peer whose cluster, name and certificate were checked
     * @throws io.raftify.node.NodeStartException if the address cannot be bound or key and certificates cannot be used
     */
    void start(InboundHandler handler);

    /**
     * Whose calls to take from now on, and whom to connect to. Until the first call, those that the settings list.
     *
     * @param peers the node ids of all other members
     * @param addresses of those of them whose address is known
     */
    void peers(Set<String> peers, Map<String, PeerAddress> addresses);

    /**
     * Asks members that do not know this one to be added to their cluster.
     *
     * @param address of this member; null to ask no more
     */
    default void joinFrom(@Nullable PeerAddress address) {}

    /** The warning that a renewed certificate is not in use; null if there is none. */
    default @Nullable String certificateWarning() {
        return null;
    }

    /**
     * Waits, after {@link #start} and for a few seconds at most, until members that keep dialling this one have had time to reach {@link
     * InboundHandler#dialledBy}.
     *
     * @param enough ends the wait when it completes
     */
    default void awaitCallers(CompletableFuture<?> enough) {}

    /**
     * Sends a call and returns at once. The callback gets the answer or a {@link CallFailure}, exactly once, on a
     * thread of the transport that it must not block.
     *
     * @param peer the node id of a peer
     * @param kind what the call is, given to the peer's handler as it is
     * @param timeout greater than zero
     */
    void call(String peer, int kind, ByteString payload, Duration timeout, Callback callback);

    /** Whether a checked stream to the peer is open. If there is none, one is being opened in the background. */
    boolean connected(String peer);

    /** Whether what waits to be sent to the peer has reached half of its bound. Calls that can wait should leave the rest to others. Does not block. */
    default boolean isBackedUp(String peer) {
        return false;
    }

    /**
     * Connects to the peer without the usual pause between attempts.
     *
     * @return completes with true if the attempt failed; with false if the peer is connected, or this transport cannot tell
     */
    default CompletableFuture<Boolean> failsToConnect(String peer) {
        return CompletableFuture.completedFuture(false);
    }

    /**
     * Whether the peer has no stream to this member and the last attempt to connect to it failed, as after its process has ended. Only a
     * hint: a firewall or proxy can do the same to a running peer. Does not block.
     */
    default boolean appearsDown(String peer) {
        return false;
    }

    /** Sets the action to run, perhaps repeatedly, when a peer {@link #appearsDown}. It must not block. */
    default void onPeerDown(Runnable action) {}

    /** Where this member looks for the peer, and why it last failed to reach it (null while connected). */
    PeerConnection connection(String peer);

    /** Ends every call with {@link CallFailure.Kind#NOT_SENT} or {@link CallFailure.Kind#UNKNOWN}, frees the port. */
    @Override
    void close();

    /** Gets the end of a call. */
    interface Callback {

        /** @param answer null if and only if {@code failure} is not */
        void complete(@Nullable ByteString answer, @Nullable CallFailure failure);
    }

    /** Gets the calls of peers. */
    @FunctionalInterface
    interface InboundHandler {

        /**
         * A call has arrived. Called in the order of the peer's stream, for each peer by one thread at a time, which it
         * must not block.
         *
         * @param responder takes the answer, from any thread, at most once; an answer whose stream is gone is dropped
         */
        void receive(String peer, int kind, ByteString payload, Responder responder);

        /**
         * A new member, whose name and certificate were checked, asks to be added, perhaps more than once. Must not block.
         *
         * @param address as it says it is
         */
        default void joins(String nodeId, String address) {}

        /**
         * What to tell a peer in the handshake, for its {@link #dialledBy}. Must not block.
         *
         * @return the disk by which this member knows the peer; empty if it knows none, null to leave it unsaid
         */
        default @Nullable String knownDisk(String peer) {
            return null;
        }

        /**
         * A member that does not ask to join has dialled this one. Its cluster name and certificate were checked, but it need not be
         * among the peers. Must not block.
         *
         * @param knownDisk the caller's {@link #knownDisk} of this member
         */
        default void dialledBy(String nodeId, @Nullable String knownDisk) {}
    }

    /** Takes the answer to one call. */
    interface Responder {

        void answer(ByteString payload);

        /** The call was received, but there is no answer; the caller gets {@link CallFailure.Kind#REFUSED}. */
        void refuse(String reason);

        /** How long the caller still waited when it sent the call; null if it has not said. */
        default @Nullable Duration timeout() {
            return null;
        }
    }

    /** See {@link #connection}. */
    record PeerConnection(
            String address, boolean connected, @Nullable String lastError) {

        /** To a member whose address is not known here. */
        public static final PeerConnection UNKNOWN = new PeerConnection("unknown", false, "nobody said where it is");
    }
}
