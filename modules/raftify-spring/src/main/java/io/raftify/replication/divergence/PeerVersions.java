package io.raftify.replication.divergence;

import io.raftify.node.PeerStatus;
import io.raftify.node.RaftNode;
import io.raftify.node.RaftNodeListener;
import io.raftify.replication.state.CodeVersion;
import io.raftify.replication.state.FieldForm;
import io.raftify.replication.state.KeyOrders;
import io.raftify.replication.upgrade.Announced;
import io.raftify.replication.wire.Checkpoint;
import io.raftify.replication.wire.DigestReport;
import io.raftify.replication.wire.FieldDigest;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link CodeVersion} that each member announces, which lets members of different versions compare their digests. Where they
 * cannot, they compare sizes, and show a warning.
 */
public final class PeerVersions {

    /** Follows a field's name in place of a digest that holds its size. */
    public static final String SIZE = " (size)";

    private static final Logger log = LoggerFactory.getLogger(PeerVersions.class);
    private static final String PART = "code-version";
    private static final String LOOSE_PART = "loose-layouts";

    private record Own(CodeVersion version, CodeVersion loose, KeyOrders keyOrders) {}

    private final RaftNode member;
    private final Announced<Optional<CodeVersion>> versions = new Announced<>(PART, PART, PeerVersions::parse);
    private final Announced<Optional<CodeVersion>> looseLayouts =
            new Announced<>(LOOSE_PART, LOOSE_PART, PeerVersions::parse);
    private volatile @Nullable Own own;
    private volatile Predicate<String> standsBy = peer -> false;

    /** By peer, the fields that both have and whose digests are not comparable. */
    private final Map<String, Set<String>> uncompared = new ConcurrentHashMap<>();

    PeerVersions(RaftNode member) {
        this.member = member;
    }

    /** Tells the other members which version runs here, and returns whether that fits. To be called once, before the member starts. */
    boolean announce(CodeVersion version, List<FieldForm> looseForms, KeyOrders keyOrders) {
        CodeVersion loose = new CodeVersion(version.fingerprint(), looseForms);
        own = new Own(version, loose, keyOrders);
        boolean announced = true;
        try {
            member.announce(PART, version.toBytes());
            member.announce(LOOSE_PART, loose.toBytes());
        } catch (IllegalArgumentException tooLarge) {
            String message = "This member's state is not compared with that of other application versions: "
                    + tooLarge.getMessage() + " Announce less.";
            announced = false;
            log.warn("{}", message);
            member.addWarning("checkSkipped", () -> message);
        }
        member.addWarning("partialDigests", this::warning);
        member.addListener(new RaftNodeListener() {
            @Override
            public void announced(String peer) {
                hear(peer);
            }
        });
        return announced;
    }

    /** Corrects the build of the announced version. */
    void replace(CodeVersion version) {
        Own before = Objects.requireNonNull(own);
        own = new Own(version, before.loose, before.keyOrders);
        member.announce(PART, version.toBytes());
        versions.heard().keySet().forEach(this::hear);
    }

    private void hear(String peer) {
        Set<String> fields = uncomparedWith(peer);
        if (fields.isEmpty()) {
            uncompared.remove(peer);
        } else if (!fields.equals(uncompared.put(peer, fields)) && !standsBy.test(peer)) {
            log.warn("{}", describe(Map.of(peer, fields)));
        }
    }

    private Set<String> uncomparedWith(String peer) {
        Own mine = own;
        CodeVersion theirs = of(peer, versions);
        Set<String> fields = new TreeSet<>();
        if (mine != null && theirs == null && member.announced(peer, DivergenceWatch.PART) != null) {
            mine.version.fields().forEach(field -> fields.add(field.name()));
        } else if (mine != null && theirs != null && runsOtherCode(peer)) {
            Set<String> comparable = comparable(peer, mine, theirs).keySet();
            theirs.fields().stream()
                    .filter(field -> !comparable.contains(field.name()))
                    .forEach(field -> mine.version.successorOf(field).ifPresent(here -> fields.add(here.name())));
        }
        return fields;
    }

    /** No difference from such a peer goes unnoticed, because a member that cannot compare its state stands by. */
    public void silenceFor(Predicate<String> standsBy) {
        this.standsBy = standsBy;
    }

    /** Members do not announce their release, but they have announced their build since preview 5. */
    public boolean runsPreview5OrLater(String peer) {
        CodeVersion theirs = of(peer, versions);
        return theirs != null && theirs.build() != 0;
    }

    /** The fields whose digests some peer cannot compare. */
    public Set<String> uncompared() {
        Set<String> fields = new HashSet<>();
        uncompared.values().forEach(fields::addAll);
        return fields;
    }

    private @Nullable String warning() {
        SortedMap<String, Set<String>> current = new TreeMap<>(uncompared);
        if (!current.isEmpty()) {
            current.keySet()
                    .retainAll(member.status().peers().stream()
                            .map(PeerStatus::nodeId)
                            .toList());
        }
        current.keySet().removeIf(standsBy);
        return current.isEmpty() ? null : describe(current);
    }

    private static String describe(Map<String, Set<String>> byPeer) {
        Set<String> fields = new TreeSet<>();
        byPeer.values().forEach(fields::addAll);
        return "Divergence from " + String.join(", ", byPeer.keySet()) + " in " + fields
                + " may go unnoticed: the version there has other types or code for this state, so"
                + " at most the number of entries is compared. Finish the deployment, or roll it back.";
    }

    boolean runsOtherCode(String peer) {
        Own mine = own;
        CodeVersion theirs = of(peer, versions);
        return mine != null
                && theirs != null
                && (!theirs.hasSameCodeAs(mine.version)
                        || differInLayout(mine.version, theirs)
                        || !mine.keyOrders.conflictsWith(keyOrders(peer)).isEmpty());
    }

    /** A library, which the fingerprint leaves out, can change how values are serialized. */
    private static boolean differInLayout(CodeVersion mine, CodeVersion theirs) {
        return theirs.fields().stream()
                .anyMatch(field -> mine.successorOf(field)
                        .filter(here -> here.layout() != field.layout())
                        .isPresent());
    }

    /** The names here of the peer's fields whose digests are comparable, by their names there. */
    private Map<String, String> comparable(String peer, Own mine, CodeVersion theirs) {
        Map<String, String> names = new HashMap<>();
        CodeVersion loose = of(peer, looseLayouts);
        byte[] orders = keyOrders(peer);
        if (loose != null) {
            names.putAll(sameLayouts(mine.loose, loose));
            names.values().removeAll(mine.keyOrders.shiftedIn(orders));
        }
        names.putAll(sameLayouts(mine.version, theirs));
        // The digest of a sorted collection includes its order.
        names.values().removeAll(mine.keyOrders.conflictsWith(orders));
        return names;
    }

    private byte[] keyOrders(String peer) {
        return Objects.requireNonNullElse(member.announced(peer, KeyOrders.PART), new byte[0]);
    }

    private static Map<String, String> sameLayouts(CodeVersion mine, CodeVersion theirs) {
        Map<String, String> names = new HashMap<>();
        for (FieldForm field : theirs.fields()) {
            mine.successorOf(field)
                    .filter(here -> here.layout() == field.layout() && here.layout() != FieldForm.STREAMED)
                    .ifPresent(here -> names.put(field.name(), here.name()));
        }
        return names;
    }

    /** The digests of a peer that are comparable with those here, under the names here; null if its version is unknown. */
    @Nullable DigestReport translate(String peer, DigestReport report) {
        Own mine = own;
        CodeVersion theirs = of(peer, versions);
        if (mine == null || theirs == null) {
            return null;
        }
        Map<String, String> names = comparable(peer, mine, theirs);
        for (FieldForm field : theirs.fields()) {
            mine.version.successorOf(field).ifPresent(here -> names.put(field.name() + SIZE, here.name() + SIZE));
        }
        DigestReport.Builder translated = report.toBuilder().clearCheckpoints();
        for (Checkpoint checkpoint : report.getCheckpointsList()) {
            Checkpoint.Builder comparable = translated.addCheckpointsBuilder().setIndex(checkpoint.getIndex());
            for (FieldDigest digest : checkpoint.getFieldsList()) {
                String name = names.get(digest.getField());
                if (name != null) {
                    comparable.addFields(digest.toBuilder().setField(name));
                }
            }
        }
        return translated.build();
    }

    private @Nullable CodeVersion of(String peer, Announced<Optional<CodeVersion>> part) {
        Optional<CodeVersion> heard = part.hear(member, peer);
        return heard == null ? null : heard.orElse(null);
    }

    private static Optional<CodeVersion> parse(byte[] announced) {
        try {
            return Optional.of(CodeVersion.parse(announced));
        } catch (IOException malformed) {
            log.debug("The version that a peer announces cannot be read", malformed);
            return Optional.empty();
        }
    }
}
