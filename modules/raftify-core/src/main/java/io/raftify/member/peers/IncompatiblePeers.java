package io.raftify.member.peers;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.raftify.member.wire.MemberQuery;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recognizes peers that run preview 1, whose entries have another layout under the same format number. Their handshake is the
 * same as today's, but their {@link MemberQuery} is not. Such a peer neither sends nor accepts votes and entries before its query has
 * been answered, so rejecting the query keeps the logs apart. Thread-safe.
 */
public final class IncompatiblePeers {

    private static final Logger log = LoggerFactory.getLogger(IncompatiblePeers.class);
    private static final int OLD_DISK_ID_BYTES = 16;

    private final String self;
    private final Set<String> peers = ConcurrentHashMap.newKeySet();

    IncompatiblePeers(String self) {
        this.self = self;
    }

    /** Each query decides anew, since the peer may have been migrated. */
    public void queried(String peer, ByteString query) {
        if (!isOldQuery(query)) {
            peers.remove(peer);
        } else if (peers.add(peer)) {
            log.error("Member {} rejects a peer: {}", self, explanation(peer));
        }
    }

    /** Why nothing may be exchanged with the peer; null if it may. */
    public @Nullable String refusal(String peer) {
        return peers.contains(peer) ? explanation(peer) : null;
    }

    private static String explanation(String peer) {
        return peer
                + " runs raftify preview 1, whose log entries are incompatible with this release. Stop all members, run"
                + " `raftify migrate OLD NEW` on each data directory of preview 1, and start them with this release";
    }

    /** Later releases always send their address, and a disk id as text. */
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
