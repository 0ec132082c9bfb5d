package io.raftify.chaos.simulated;

import com.google.protobuf.ByteString;
import io.raftify.chaos.simulated.Simulation.Life;
import io.raftify.node.PeerAddress;
import io.raftify.transport.CallFailure;
import io.raftify.transport.MemberTransport;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Streams between members, each in order, that may be slow, and may be cut in one direction or both. */
final class SimulatedNetwork {

    private static final long LONGEST_WAY_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private final Map<String, Transport> listening = new HashMap<>();
    private final Map<String, Long> lastArrivals = new HashMap<>();
    private final Set<String> cuts = new HashSet<>();
    private long slowestNanos = LONGEST_WAY_NANOS;

    void cut(String from, String to) {
        cuts.add(way(from, to));
    }

    /** From now on, what is sent takes up to so long. */
    void slow(Duration longest) {
        slowestNanos = longest.toNanos();
    }

    void heal() {
        cuts.clear();
        slowestNanos = LONGEST_WAY_NANOS;
    }

    MemberTransport transport(String self) {
        return new Transport(self);
    }

    private static String way(String from, String to) {
        return from + " to " + to;
    }

    private void carry(String from, String to, @Nullable Life life, Runnable arrival) {
        Simulation simulation = Simulation.current();
        String way = way(from, to);
        long takes = simulation.random().nextLong(slowestNanos) + 1;
        long at = Math.max(lastArrivals.getOrDefault(way, 0L), simulation.now() + takes);
        lastArrivals.put(way, at);
        if (!cuts.contains(way)) {
            simulation.at(at, life, () -> {
                if (!cuts.contains(way)) {
                    arrival.run();
                }
            });
        }
    }

    private final class Transport implements MemberTransport {

        private final String self;
        private final @Nullable Life life = Simulation.current().life();
        private @Nullable InboundHandler handler;

        Transport(String self) {
            this.self = self;
        }

        @Override
        public void start(InboundHandler inbound) {
            handler = inbound;
            listening.put(self, this);
        }

        @Override
        public void peers(Set<String> peers, Map<String, PeerAddress> addresses) {
            // Who listens is found by name.
        }

        @Override
        public void call(String peer, int kind, ByteString payload, Duration timeout, Callback callback) {
            Simulation simulation = Simulation.current();
            Call call = new Call(callback);
            Transport other = listening.get(peer);
            if (other == null) {
                simulation.at(simulation.now(), () -> call.failed(CallFailure.Kind.NOT_SENT, peer + " is not there"));
                return;
            }
            simulation.at(
                    simulation.now() + timeout.toNanos(),
                    () -> call.failed(CallFailure.Kind.TIMED_OUT, "no answer of " + peer));
            carry(
                    self,
                    peer,
                    other.life,
                    () -> other.receive(self, kind, payload, new Responder() {
                        @Override
                        public void answer(ByteString answer) {
                            carry(peer, self, life, () -> call.answered(answer));
                        }

                        @Override
                        public void refuse(String reason) {
                            carry(peer, self, life, () -> call.failed(CallFailure.Kind.REFUSED, peer + ": " + reason));
                        }
                    }));
        }

        private void receive(String from, int kind, ByteString payload, Responder responder) {
            if (handler != null && listening.get(self) == this) {
                handler.receive(from, kind, payload, responder);
            }
        }

        /** A cut is noticed by what does not come back, and only by that. */
        @Override
        public boolean connected(String peer) {
            return listening.containsKey(peer);
        }

        @Override
        public PeerConnection connection(String peer) {
            return new PeerConnection(peer, connected(peer), null);
        }

        @Override
        public void close() {
            listening.remove(self, this);
        }
    }

    /** What a process that ended would have said with its last breath: that nobody is there any more. */
    void gone(String member) {
        listening.remove(member);
    }

    private static final class Call {

        private MemberTransport.@Nullable Callback callback;

        Call(MemberTransport.Callback callback) {
            this.callback = callback;
        }

        void answered(ByteString answer) {
            end(answer, null);
        }

        void failed(CallFailure.Kind kind, String why) {
            end(null, new CallFailure(kind, why));
        }

        private void end(@Nullable ByteString answer, @Nullable CallFailure failure) {
            MemberTransport.Callback waiting = callback;
            callback = null;
            if (waiting != null) {
                waiting.complete(answer, failure);
            }
        }
    }
}
