package io.raftify.replication.deploy;

import io.raftify.node.Standby;
import io.raftify.replication.wire.PeerQuestion;
import io.raftify.replication.wire.StatePosition;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Chooses the state that counts when no member has verified all commands, as after all were stopped and started with another build. */
final class Succession {

    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private Succession() {}

    /** Null if the peer does not answer. */
    static @Nullable StatePosition ask(Standby.Host host, String peer) {
        try {
            return StatePosition.parseFrom(host.ask(
                    peer, PeerQuestion.newBuilder().setPosition(true).build().toByteArray(), TIMEOUT));
        } catch (IOException unheard) {
            return null;
        }
    }

    /**
     * The member that is verified furthest, or null if its state is known to contradict an answer or a choice is not needed.
     *
     * @param positions of all voters
     * @param lastDecider the build that decided the last command; its members have run at least that one with the right code
     */
    static @Nullable String heir(String self, Map<String, StatePosition> positions, long lastDecider) {
        if (positions.values().stream().anyMatch(position -> position.getVerified() == Long.MAX_VALUE)) {
            return null;
        }
        Comparator<StatePosition> better = Comparator.<StatePosition, Boolean>comparing(
                        position -> position.getBuild() == lastDecider)
                .thenComparingLong(StatePosition::getVerified)
                .thenComparing(position -> !position.getStopped());
        Map.Entry<String, StatePosition> best = Collections.max(
                positions.entrySet(),
                Map.Entry.<String, StatePosition>comparingByValue(better)
                        .thenComparing(entry -> entry.getKey().equals(self)));
        StatePosition heir = best.getValue();
        boolean contradicted = positions.values().stream()
                .anyMatch(
                        other -> other.getBuild() == heir.getBuild() && other.getContradictedAt() > heir.getVerified());
        return heir.getStopped() || contradicted ? null : best.getKey();
    }
}
