package io.raftify.chaos.phase;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftify.chaos.phase.Hold.Point;
import io.raftify.engine.EngineFacts;
import io.raftify.node.PeerAddress;
import io.raftify.transport.MemberTransport;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Holds back the calls at which a {@link Hold} is set, and all traffic while the member is paused. Nothing is lost or reordered. */
final class HeldTransport implements MemberTransport {

    /** The traffic of a paused member. It outlives the transports that a repair replaces. */
    static final class Pause {

        private final Queue<Runnable> waiting = new ArrayDeque<>();
        private boolean paused;

        synchronized void begin() {
            paused = true;
        }

        void end() {
            for (Runnable next = nextOrEnd(); next != null; next = nextOrEnd()) {
                next.run();
            }
        }

        private synchronized Runnable nextOrEnd() {
            paused &= !waiting.isEmpty();
            return waiting.poll();
        }

        private void run(Runnable delivery) {
            synchronized (this) {
                if (paused) {
                    waiting.add(delivery);
                    return;
                }
            }
            delivery.run();
        }
    }

    private final MemberTransport real;
    private final Hold hold;
    private final Pause pause;

    HeldTransport(MemberTransport real, Hold hold, Pause pause) {
        this.real = real;
        this.hold = hold;
        this.pause = pause;
    }

    @Override
    public void call(String peer, int kind, ByteString payload, Duration timeout, Callback callback) {
        Runnable send = () -> pause.run(() -> real.call(
                peer,
                kind,
                payload,
                timeout,
                (answer, failure) -> pause.run(() -> callback.complete(answer, failure))));
        if (kind == EngineFacts.GET_FILE) {
            var unused = hold.passage(Point.FETCH_SNAPSHOT).thenRun(send);
        } else if (kind == EngineFacts.APPEND && carriesMembership(payload)) {
            var unused = hold.passage(Point.SEND_MEMBERSHIP).thenRun(send);
        } else {
            send.run();
        }
    }

    private static boolean carriesMembership(ByteString append) {
        try {
            return AppendEntriesRequest.parseFrom(append).getEntriesList().stream()
                    .anyMatch(entry -> entry.getType() == EntryType.ENTRY_TYPE_CONFIGURATION);
        } catch (InvalidProtocolBufferException malformed) {
            throw new UncheckedIOException(malformed);
        }
    }

    @Override
    public void start(InboundHandler handler) {
        real.start(new InboundHandler() {
            @Override
            public void receive(String peer, int kind, ByteString payload, Responder responder) {
                pause.run(() -> handler.receive(peer, kind, payload, held(responder)));
            }

            @Override
            public void joins(String nodeId, String address) {
                handler.joins(nodeId, address);
            }

            @Override
            public String knownDisk(String peer) {
                return handler.knownDisk(peer);
            }

            @Override
            public void dialledBy(String nodeId, String knownDisk) {
                handler.dialledBy(nodeId, knownDisk);
            }
        });
    }

    private Responder held(Responder responder) {
        return new Responder() {
            @Override
            public void answer(ByteString payload) {
                pause.run(() -> responder.answer(payload));
            }

            @Override
            public void refuse(String reason) {
                pause.run(() -> responder.refuse(reason));
            }
        };
    }

    @Override
    public void peers(Set<String> peers, Map<String, PeerAddress> addresses) {
        real.peers(peers, addresses);
    }

    @Override
    public void joinFrom(PeerAddress address) {
        real.joinFrom(address);
    }

    @Override
    public void awaitCallers(CompletableFuture<?> enough) {
        real.awaitCallers(enough);
    }

    @Override
    public boolean connected(String peer) {
        return real.connected(peer);
    }

    @Override
    public CompletableFuture<Boolean> failsToConnect(String peer) {
        return real.failsToConnect(peer);
    }

    @Override
    public boolean appearsDown(String peer) {
        return real.appearsDown(peer);
    }

    @Override
    public void onPeerDown(Runnable action) {
        real.onPeerDown(action);
    }

    @Override
    public PeerConnection connection(String peer) {
        return real.connection(peer);
    }

    @Override
    public void close() {
        real.close();
    }
}
