package io.raftify.member.peers;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftify.member.consensus.Membership;
import io.raftify.member.consensus.PeerMessage;
import io.raftify.member.wire.Addresses;
import io.raftify.member.wire.MemberQuery;
import io.raftify.node.PeerAddress;
import io.raftify.node.RaftNodeSettings;
import io.raftify.storage.MemberStore;
import io.raftify.transport.MemberTransport;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Who belongs to the cluster, and where they are. The log says who. The settings say with whom a cluster begins, and where its members are;
 * where a member is that they do not list, the others say, and that is kept on disk. Thread-safe.
 */
public final class Members {

    private static final Logger log = LoggerFactory.getLogger(Members.class);

    /** The name of the record that holds {@link Addresses}. */
    static final String RECORD = "addresses";

    /** A name of DNS has at most 253 characters. */
    private static final int LONGEST_ADDRESS = 260;

    /** Addresses beyond the settings' list. */
    private static final int MOST_TOLD = 100;

    private static final long INVITATION_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final String self;
    private final Map<String, PeerAddress> listed;
    private final MemberStore store;
    private final MemberTransport transport;
    private final BiConsumer<Membership, Membership> changed;
    private final OperatorDecisions decisions;

    /** Members that this one is adding as the leader, and when it last tried to reach them. */
    private final Map<String, Long> invited = new HashMap<>();

    private volatile Membership now;

    /** Whom this member talks to: all others whose address is known, and who are to belong or did once. */
    private volatile Set<String> met;

    /** Where members are that are not listed; as on disk. */
    private Map<String, String> told;

    /** Whether the members are those of the log, and not only of the list. */
    private boolean following;

    /** @param changed told who belonged and who does now; must not block */
    public Members(
            RaftNodeSettings settings,
            MemberStore store,
            MemberTransport transport,
            BiConsumer<Membership, Membership> changed) {
        this.changed = changed;
        this.self = settings.nodeId();
        this.listed = settings.peers();
        this.store = store;
        this.transport = transport;
        this.now = new Membership(listed.keySet(), Set.of());
        this.told = stored(store);
        this.decisions = new OperatorDecisions(store);
        this.met = others();
    }

    private static Map<String, String> stored(MemberStore store) {
        byte[] record = store.record(RECORD);
        try {
            return record == null ? Map.of() : Addresses.parseFrom(record).getMembersMap();
        } catch (InvalidProtocolBufferException impossible) {
            throw new IllegalStateException("Records have a checksum, and this one is of another kind", impossible);
        }
    }

    public Membership now() {
        return now;
    }

    /** All but this member. */
    public Set<String> others() {
        Set<String> others = now.all();
        others.remove(self);
        return others;
    }

    public Set<String> met() {
        return met;
    }

    /**
     * The engine refuses this as well, but writes a line each time, and a member that was removed stands for election until it is stopped.
     */
    public @Nullable String refusalOfIncoming(String peer, PeerMessage request) {
        return request.kind() == PeerMessage.Kind.PRE_VOTE && !now.voters().contains(peer)
                ? peer + " is no voter of the cluster, as " + self + " knows it"
                : null;
    }

    /** Follows the log. */
    public synchronized void are(Membership inLog) {
        if (inLog.voters().isEmpty()) {
            return;
        }
        Membership before = now;
        boolean first = !following;
        following = true;
        if (first) {
            transport.joinFrom(null);
        }
        if (inLog.equals(before)) {
            return;
        }
        if (first && !inLog.all().equals(before.all())) {
            log.info(
                    "The members of the cluster are {}, as its log says. raftify.cluster.peers lists {}, which adds and removes nobody,"
                            + " but says where members are",
                    inLog.all(),
                    before.all());
        } else {
            log.info("The members of the cluster are now {}; they were {}", inLog, before);
        }
        now = inLog;
        // One that was removed is still to hear of it; it is forgotten with the next change.
        Set<String> remembered = before.all();
        remembered.addAll(inLog.all());
        Map<String, String> kept = new TreeMap<>(told);
        if (kept.keySet().retainAll(remembered)) {
            keep(kept);
        }
        connect();
        changed.accept(before, inLog);
    }

    /** Another member says where members are, or an operator who adds one. May block on the disk. */
    public synchronized void tell(Map<String, String> addresses) {
        Map<String, String> added = new HashMap<>(addresses);
        added.keySet().removeAll(listed.keySet());
        added.values().removeIf(address -> !isAddress(address));
        added.entrySet().removeAll(told.entrySet());
        if (!added.isEmpty()) {
            Map<String, String> next = new TreeMap<>(told);
            next.putAll(added);
            if (next.size() > MOST_TOLD) {
                next.keySet().retainAll(now.all());
            }
            keep(next);
            connect();
        }
    }

    public OperatorDecisions decisions() {
        return decisions;
    }

    /** A new member rejects a leader that it does not list. It learns of the leader once a member that it lists accepts its calls. */
    public synchronized void invite(String nodeId) {
        invited.put(nodeId, System.nanoTime());
    }

    /** Adds what a peer needs for {@link #queried}. */
    synchronized MemberQuery.Builder describe(MemberQuery.Builder query) {
        invited.values().removeIf(at -> System.nanoTime() - at > INVITATION_NANOS);
        invited.keySet().forEach(nodeId -> query.putInvited(nodeId, String.valueOf(address(nodeId))));
        return query.setAddress(String.valueOf(address(self))).setDecisions(decisions.all());
    }

    /** Takes in what a peer says in its query. May block on the disk. */
    public void queried(String peer, MemberQuery query) {
        Map<String, String> addresses = new HashMap<>(query.getInvitedMap());
        addresses.keySet().removeIf(transport::connected);
        addresses.put(peer, query.getAddress());
        tell(addresses);
        decisions.merge(query.getDecisions());
    }

    private static boolean isAddress(String text) {
        try {
            return text.length() <= LONGEST_ADDRESS && PeerAddress.parse(text).port() > 0;
        } catch (IllegalArgumentException malformed) {
            return false;
        }
    }

    private void keep(Map<String, String> addresses) {
        told = addresses;
        store.keep(
                RECORD, Addresses.newBuilder().putAllMembers(addresses).build().toByteArray());
    }

    /**
     * Also to those that are only listed or told of: this member's log may be old, and the leader of today unknown to it. Who belongs
     * decides about votes, not about connections.
     */
    private void connect() {
        Map<String, PeerAddress> peers = new TreeMap<>();
        Set<String> known = others();
        known.addAll(listed.keySet());
        known.addAll(told.keySet());
        known.remove(self);
        for (String peer : known) {
            PeerAddress address = address(peer);
            if (address != null) {
                peers.put(peer, address);
            }
        }
        transport.peers(known, peers);
        met = Collections.unmodifiableSet(new TreeSet<>(peers.keySet()));
    }

    /** Null if it is not known. */
    public synchronized @Nullable PeerAddress address(String nodeId) {
        PeerAddress known = listed.get(nodeId);
        String other = told.get(nodeId);
        return known != null || other == null ? known : PeerAddress.parse(other);
    }

    /** For {@link #tell} of the others. */
    public synchronized Map<String, String> addresses() {
        Map<String, String> addresses = new TreeMap<>();
        for (String member : now.all()) {
            PeerAddress address = address(member);
            addresses.put(member, address == null ? "" : address.toString());
        }
        return addresses;
    }
}
