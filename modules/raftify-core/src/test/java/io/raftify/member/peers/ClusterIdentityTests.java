package io.raftify.member.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.member.MemberParts;
import io.raftify.member.wire.MemberReport;
import io.raftify.node.PeerAddress;
import io.raftify.node.RaftNodeSettings;
import io.raftify.storage.MemberStore;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterIdentityTests {

    @Test
    void emptyMemberAdoptsTheClusterOfAReportThatArrivesWhileItDecides(@TempDir Path directory) {
        RaftNodeSettings settings = RaftNodeSettings.builder()
                .nodeId("n1")
                .peer("n1", new PeerAddress("127.0.0.1", 1))
                .dataDir(directory)
                .build();
        Queue<Runnable> disk = new ArrayDeque<>();
        Queue<Runnable> arrivals = new ArrayDeque<>();
        Supplier<Set<String>> members = () -> {
            while (!arrivals.isEmpty()) {
                arrivals.remove().run();
            }
            return Set.of("n1", "n2");
        };
        try (MemberStore store = MemberParts.openStore(settings)) {
            DiskIdentity identity = new DiskIdentity("n1", members, store, disk::add, () -> 0, () -> 0, index -> 0);
            identity.allowFounding();
            MemberReport report =
                    MemberReport.newBuilder().setCluster("existing").build();
            identity.answered("n2", report.toBuilder().setOtherDiskKnown(true).build());
            arrivals.add(() -> identity.answered("n2", report));

            while (!disk.isEmpty()) {
                disk.remove().run();
            }

            assertThat(identity.cluster()).isEqualTo("existing");
        }
    }
}
