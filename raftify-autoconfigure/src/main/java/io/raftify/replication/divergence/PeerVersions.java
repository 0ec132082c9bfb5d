package io.raftify.replication.divergence;

import io.raftify.node.RaftNode;
import io.raftify.replication.state.CodeVersion;
import io.raftify.replication.state.FieldForm;
import io.raftify.replication.wire.Checkpoint;
import io.raftify.replication.wire.DigestReport;
import io.raftify.replication.wire.FieldDigest;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The {@link CodeVersion} that each member announces, which lets members of different versions compare their digests. */
public final class PeerVersions {

    private static final Logger log = LoggerFactory.getLogger(PeerVersions.class);
    private static final String PART = "code-version";

    private final RaftNode member;
    private volatile @Nullable CodeVersion own;

    PeerVersions(RaftNode member) {
        this.member = member;
    }

    /** Tells the other members which version runs here. */
    public void announce(CodeVersion version) {
        own = version;
        try {
            member.announce(PART, version.toBytes());
        } catch (IllegalArgumentException tooLarge) {
            String warning = "This member's state is not compared with that of other application versions: "
                    + tooLarge.getMessage() + " Announce less.";
            log.warn("{}", warning);
            member.addWarning("checkSkipped", () -> warning);
        }
    }

    boolean runsOtherCode(String peer) {
        CodeVersion mine = own;
        CodeVersion theirs = of(peer);
        return mine != null
                && theirs != null
                && (mine.fingerprint() != theirs.fingerprint() || differInLayout(mine, theirs));
    }

    /** A library, which the fingerprint leaves out, can change how values are serialized. */
    private static boolean differInLayout(CodeVersion mine, CodeVersion theirs) {
        return theirs.fields().stream()
                .anyMatch(field -> mine.successorOf(field)
                        .filter(here -> here.layout() != field.layout())
                        .isPresent());
    }

    /** The digests of a peer that are comparable with those here, under the names here; null if its version is unknown. */
    @Nullable DigestReport translate(String peer, DigestReport report) {
        CodeVersion mine = own;
        CodeVersion theirs = of(peer);
        if (mine == null || theirs == null) {
            return null;
        }
        Map<String, String> names = new HashMap<>();
        for (FieldForm field : theirs.fields()) {
            mine.successorOf(field)
                    .filter(here -> here.layout() == field.layout() && here.layout() != FieldForm.STREAMED)
                    .ifPresent(here -> names.put(field.name(), here.name()));
        }
        DigestReport.Builder translated = DigestReport.newBuilder();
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

    private @Nullable CodeVersion of(String peer) {
        byte[] announced = member.announced(peer, PART);
        try {
            return announced == null ? null : CodeVersion.parse(announced);
        } catch (IOException malformed) {
            log.debug("The version that {} announces cannot be read", peer, malformed);
            return null;
        }
    }
}
