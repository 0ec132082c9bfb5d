package io.raftify.cli.legacy;

import com.alipay.sofa.jraft.entity.LocalStorageOutter.StablePBMeta;
import com.alipay.sofa.jraft.entity.PeerId;
import io.raftify.member.wire.KnownDisks;
import io.raftify.storage.DamagedException;
import io.raftify.storage.StoreReader;
import io.raftify.storage.TermAndVote;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.UUID;

/** The identity, term, vote and known disks of a member, converted to the current records. */
record LegacyRecords(String nodeId, String cluster, Map<String, byte[]> converted) {

    static LegacyRecords read(LegacyStore store, Path dataDir) throws IOException, DamagedException {
        DataInputStream in = store.record("identity");
        String cluster = in.readUTF();
        String nodeId = in.readUTF();
        Instant created = Instant.ofEpochMilli(in.readLong());
        String diskId = diskId(in);
        Path file = dataDir.resolve("member.id");
        if (Files.exists(file)
                && !Files.readAllLines(file, StandardCharsets.ISO_8859_1).contains("incarnation=" + diskId)) {
            throw new DamagedException("member.id belongs to another log");
        }
        String identity =
                "# Identifies the directory 'log' beside it. Never delete one without the other.\nformat=1\nnode-id="
                        + nodeId + "\ncluster=" + cluster + "\ncreated=" + created + "\ndisk-id=" + diskId + "\n";
        return new LegacyRecords(
                nodeId,
                cluster,
                Map.of(
                        StoreReader.IDENTITY,
                        identity.getBytes(StandardCharsets.UTF_8),
                        TermAndVote.RECORD,
                        vote(store),
                        "disks",
                        disks(store)));
    }

    private static byte[] vote(LegacyStore store) throws IOException, DamagedException {
        DataInputStream in = store.record("vote");
        long term = in.readLong();
        String votedFor = in.readUTF();
        return StablePBMeta.newBuilder()
                .setTerm(term)
                .setVotedfor(votedFor.isEmpty() ? PeerId.emptyPeer().toString() : votedFor)
                .build()
                .toByteArray();
    }

    /** That release had no cluster id. The members agree on one once all of them have met. */
    private static byte[] disks(LegacyStore store) throws IOException, DamagedException {
        DataInputStream reentry = store.record("reentry");
        KnownDisks.Builder disks =
                KnownDisks.newBuilder().setRecoveryValue(reentry.readInt()).setFloor(reentry.readLong());
        DataInputStream peers = store.record("peers");
        for (int left = peers.readInt(); left > 0; left--) {
            disks.putPeers(peers.readUTF(), diskId(peers));
        }
        return disks.build().toByteArray();
    }

    private static String diskId(DataInputStream in) throws IOException {
        return new UUID(in.readLong(), in.readLong()).toString();
    }
}
