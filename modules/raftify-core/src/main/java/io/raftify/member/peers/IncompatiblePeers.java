package io.raftify.member.peers;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import io.raftify.member.wire.MemberQuery;
import io.raftify.member.wire.MemberReport;
import io.raftify.seam.PeerReferee;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recognizes the peers with which this member must not share a log. A peer neither sends nor accepts votes and entries before its query
 * has been answered, and this member does neither before it has accepted the peer's report. So refusing those two keeps the logs apart.
 * Each query and each report decides anew, because the peer may have been upgraded. Thread-safe.
 */
public final class IncompatiblePeers {

    /** The number of this release in queries and reports. It grows with every release. */
    public static final int RELEASE = 12;

    private static final Logger log = LoggerFactory.getLogger(IncompatiblePeers.class);
    private static final int OLD_DISK_ID_BYTES = 16;

    private static final String PREVIEW_1 =
            "runs raftify preview 1, whose log entries are incompatible with this release. Stop all members, run"
                    + " `raftify migrate OLD NEW` on each data directory of preview 1, and start them with this release";

    private static final String PREVIEW_2_OR_3 =
            "runs raftify preview 2 or 3, which cannot share a cluster with this release."
                    + " Stop all members and start them with this release, or upgrade them to preview 11 first";

    private static final String IGNORES_PAUSE =
            "runs raftify preview 11 or earlier, which would ignore that this cluster is paused after a restore."
                    + " Upgrade that member, or run 'raftify resume' first";

    private final String self;
    private final PeerReferee referee;
    private final Predicate<String> joinsPause;
    private final Map<String, String> byQuery = new ConcurrentHashMap<>();
    private final Map<String, String> byReport = new ConcurrentHashMap<>();

    /** @param joinsPause whether a peer that names this cluster id, or none, would take part in a paused cluster */
    IncompatiblePeers(String self, PeerReferee referee, Predicate<String> joinsPause) {
        this.self = self;
        this.joinsPause = joinsPause;
        this.referee = referee;
    }

    /** Returns why the query must not be answered; null if it may be. */
    public @Nullable String queried(String peer, ByteString payload) {
        if (isOldQuery(payload)) {
            return decide(byQuery, peer, PREVIEW_1);
        }
        MemberQuery query;
        try {
            query = MemberQuery.parseFrom(payload);
        } catch (InvalidProtocolBufferException malformed) {
            // The part that answers queries rejects it with its cause.
            return null;
        }
        boolean judged = Announcements.hasStanding(query);
        String cause = judged ? judge(query.getStanding()) : null;
        return decide(byQuery, peer, cause != null ? cause : judgeRelease(query.getRelease(), query.getCluster()));
    }

    /** Returns whether the peer's report may be used. */
    boolean reported(String peer, MemberReport report) {
        String cause = report.hasDiverged() ? judge(report.getStanding()) : PREVIEW_2_OR_3;
        cause = cause != null ? cause : judgeRelease(report.getRelease(), report.getCluster());
        return !byQuery.containsKey(peer) && decide(byReport, peer, cause) == null;
    }

    private @Nullable String judgeRelease(int release, String cluster) {
        return release == 0 && joinsPause.test(cluster) ? IGNORES_PAUSE : null;
    }

    private @Nullable String judge(ByteString standing) {
        String own = referee.refusalOfPeers();
        return own != null
                ? "cannot be a peer of " + self + ", because " + own
                : referee.refusalOf(standing.toByteArray());
    }

    private @Nullable String decide(Map<String, String> refusals, String peer, @Nullable String cause) {
        if (cause == null) {
            refusals.remove(peer);
            return null;
        }
        String refusal = peer + " " + cause;
        if (!refusal.equals(refusal(peer))) {
            log.error("Member {} rejects a peer: {}", self, refusal);
        }
        refusals.put(peer, refusal);
        return refusal;
    }

    /** Why nothing else may be exchanged with the peer; null if it may. */
    public @Nullable String refusal(String peer) {
        String refusal = byQuery.get(peer);
        return refusal != null ? refusal : byReport.get(peer);
    }

    /** The handshake of preview 1 is the same as today's. But later releases always send their address, and a disk id as text. */
    private static boolean isOldQuery(ByteString query) {
        CodedInputStream input = query.newCodedInput();
        try {
            for (int tag = input.readTag(); tag != 0; tag = input.readTag()) {
                int field = WireFormat.getTagFieldNumber(tag);
                boolean old = field == MemberQuery.DISK_ID_FIELD_NUMBER
                        ? input.readBytes().size() == OLD_DISK_ID_BYTES
                        : field < MemberQuery.ADDRESS_FIELD_NUMBER && input.skipField(tag);
                if (!old) {
                    return false;
                }
            }
            return true;
        } catch (IOException malformed) {
            // Rejected with its cause when it is parsed.
            return false;
        }
    }
}
