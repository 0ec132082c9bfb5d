package io.raftify.replication.upgrade;

import io.raftify.node.PeerStatus;
import io.raftify.node.RaftNode;
import io.raftify.replication.state.KeyOrders;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares this member's {@link KeyOrders} with those that the others announce. Thread-safe.
 *
 * @since 0.1.0
 */
@NullMarked
public final class PeerKeyOrders {

    private static final Logger log = LoggerFactory.getLogger(PeerKeyOrders.class);

    private final RaftNode member;
    private final KeyOrders own;
    private final Map<String, Set<String>> conflicts = new ConcurrentHashMap<>();

    /** Announces the orders, and shows conflicts in the member's warnings. */
    public PeerKeyOrders(RaftNode member, KeyOrders own) {
        this.member = member;
        this.own = own;
        member.announce(KeyOrders.PART, own.toBytes());
        member.addWarning("keyOrder", this::warning);
    }

    /** Reads what the peer announces now. */
    public synchronized void hear(String peer) {
        byte[] announced = own.isEmpty() ? null : member.announced(peer, KeyOrders.PART);
        Set<String> fields = announced == null ? Set.of() : own.conflictsWith(announced);
        if (fields.isEmpty()) {
            conflicts.remove(peer);
        } else if (!fields.equals(conflicts.put(peer, fields))) {
            log.warn("Key orders differ: {}", describe(Map.of(peer, fields)));
        }
    }

    /** The fields that other members sort differently, by member. */
    public Map<String, Set<String>> conflicts() {
        if (conflicts.isEmpty()) {
            return Map.of();
        }
        SortedMap<String, Set<String>> current = new TreeMap<>(conflicts);
        current.keySet()
                .retainAll(
                        member.status().peers().stream().map(PeerStatus::nodeId).toList());
        return current;
    }

    private @Nullable String warning() {
        Map<String, Set<String>> current = conflicts();
        return current.isEmpty() ? null : "Key orders differ: " + describe(current);
    }

    /** The cause and the action, starting in lower case. */
    public static String describe(Map<String, Set<String>> conflicts) {
        Set<String> fields = new TreeSet<>();
        conflicts.values().forEach(fields::addAll);
        return "the version on " + String.join(", ", conflicts.keySet()) + " sorts the keys of " + fields
                + " differently, because enum constants or key components were reordered, or a key's type changed."
                + " Commands that may depend on that order are rejected until all members sort alike."
                + " Finish the deployment, or roll it back.";
    }
}
