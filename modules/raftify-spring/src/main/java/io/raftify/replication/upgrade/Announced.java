package io.raftify.replication.upgrade;

import io.raftify.node.PeerStatus;
import io.raftify.seam.InternalNode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One part of the other members' announcements, parsed once per change. Thread-safe.
 *
 * @param <T> the parsed part, or its difference from this member's
 */
@NullMarked
public final class Announced<T> {

    private static final byte[] ABSENT = {};

    /** The effect of peers that have not been heard from since this member started. */
    public enum Unheard {
        BLOCK,
        IGNORE
    }

    /**
     * The result of a comparison with every peer.
     *
     * @param blocked whether a peer differs, or the policy requires more peers to be heard
     */
    public record Poll(List<String> differing, List<String> unheard, boolean blocked) {}

    /** Called when a peer is first heard, and whenever its part changes. It must not call {@link #hear}. */
    public interface Listener<T> {
        void changed(String peer, @Nullable T before, T now);
    }

    private final String part;
    private final String witness;
    private final Function<byte[], T> parser;
    private final Listener<T> listener;
    private final Map<String, byte[]> bytes = new ConcurrentHashMap<>();
    private final Map<String, T> values = new ConcurrentHashMap<>();

    /** @param witness a part that shows that a peer was heard; if it lacks {@code part}, the parser gets an empty array */
    public Announced(String part, String witness, Function<byte[], T> parser) {
        this(part, witness, parser, (peer, before, now) -> {});
    }

    public Announced(String part, String witness, Function<byte[], T> parser, Listener<T> listener) {
        this.part = part;
        this.witness = witness;
        this.parser = parser;
        this.listener = listener;
    }

    /** The ids of the other members. Takes a lock of the engine, so the apply thread must not call it. */
    public static List<String> peersOf(InternalNode node) {
        return node.status().peers().stream().map(PeerStatus::nodeId).toList();
    }

    /** Reads what the peer announces now; null if it has not been heard. */
    public @Nullable T hear(InternalNode node, String peer) {
        byte[] announced = read(node, peer);
        if (announced == null) {
            return null;
        }
        return Arrays.equals(announced, bytes.get(peer)) ? values.get(peer) : update(node, peer);
    }

    private synchronized @Nullable T update(InternalNode node, String peer) {
        // Read again under the lock, so that a slow thread cannot store an older announcement.
        byte[] announced = read(node, peer);
        if (announced != null && !Arrays.equals(announced, bytes.get(peer))) {
            T now = parser.apply(announced);
            T before = values.put(peer, now);
            listener.changed(peer, before, now);
            // This comes last, because hear takes no lock once the bytes are equal.
            bytes.put(peer, announced);
        }
        return values.get(peer);
    }

    private byte @Nullable [] read(InternalNode node, String peer) {
        byte[] announced = node.announced(peer, part);
        if (announced != null || node.announced(peer, witness) == null) {
            return announced;
        }
        // The first announcement may have arrived between the two reads.
        announced = node.announced(peer, part);
        return announced != null ? announced : ABSENT;
    }

    /** The last results of {@link #hear} by peer, including members that have been removed since. Do not modify it. */
    public Map<String, T> heard() {
        return values;
    }

    /** Compares the current announcements of the given peers, which must be all other members. */
    public Poll poll(InternalNode node, List<String> peers, Unheard policy, Predicate<T> differs) {
        List<String> differing = new ArrayList<>();
        List<String> unheard = new ArrayList<>();
        for (String peer : peers) {
            T value = hear(node, peer);
            if (value == null) {
                unheard.add(peer);
            } else if (differs.test(value)) {
                differing.add(peer);
            }
        }
        List<String> awaited = policy == Unheard.IGNORE ? List.of() : unheard;
        return new Poll(differing, awaited, !differing.isEmpty() || !awaited.isEmpty());
    }
}
