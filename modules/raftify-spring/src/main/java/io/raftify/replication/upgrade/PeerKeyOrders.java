package io.raftify.replication.upgrade;

import io.raftify.node.RaftNode;
import io.raftify.replication.state.KeyOrders;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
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
    private final Predicate<String> standsBy;
    private final Announced<Set<String>> conflicts;

    /**
     * Announces the orders, and shows conflicts in the member's warnings.
     *
     * @param always a part that every version announces
     * @param standsBy whether no command is rejected for the sake of a peer
     */
    public PeerKeyOrders(RaftNode member, KeyOrders own, String always, Predicate<String> standsBy) {
        this.standsBy = standsBy;
        this.member = member;
        this.conflicts = new Announced<>(
                KeyOrders.PART,
                always,
                bytes -> own.isEmpty() || bytes.length == 0 ? Set.of() : own.conflictsWith(bytes),
                this::report);
        member.announce(KeyOrders.PART, own.toBytes());
        member.addWarning("keyOrder", this::warning);
    }

    /** Reads what the peer announces now. */
    public void hear(String peer) {
        conflicts.hear(member, peer);
    }

    /** Reads what every peer announces now, and returns those that have not been heard. */
    public List<String> hearAll() {
        return conflicts
                .poll(member, Announced.peersOf(member), Announced.Unheard.BLOCK, fields -> !fields.isEmpty())
                .unheard();
    }

    private void report(String peer, @Nullable Set<String> before, Set<String> fields) {
        if (!fields.isEmpty() && !fields.equals(before) && !standsBy.test(peer)) {
            log.warn("Key orders differ: {}", describe(Map.of(peer, fields)));
        }
    }

    /** The fields that other members sort differently, by member. */
    public Map<String, Set<String>> conflicts() {
        SortedMap<String, Set<String>> current = new TreeMap<>(conflicts.heard());
        current.values().removeIf(Set::isEmpty);
        if (!current.isEmpty()) {
            current.keySet().retainAll(Announced.peersOf(member));
        }
        return current;
    }

    private @Nullable String warning() {
        Map<String, Set<String>> current = conflicts();
        current.keySet().removeIf(standsBy);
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
