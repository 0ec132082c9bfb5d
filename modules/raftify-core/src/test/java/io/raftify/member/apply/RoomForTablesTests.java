package io.raftify.member.apply;

import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.raftify.node.PeerAddress;
import io.raftify.node.RaftNodeSettings;
import io.raftify.storage.MemberStore;
import io.raftify.storage.memory.InMemoryProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
class RoomForTablesTests {

    @Test
    void aReceivedSnapshotMayUseTheOpenReserveAndIsLoadedAlthoughThatCloses(@TempDir Path dataDir) throws IOException {
        // A snapshot must leave a quarter of the closed reserve free, and 1/32 of the open one.
        long reserveMebibytes = 12 * (Files.getFileStore(dataDir).getUsableSpace() >> 20);
        RaftNodeSettings settings = RaftNodeSettings.builder()
                .nodeId("n1")
                .peer("n1", new PeerAddress("127.0.0.1", 1))
                .dataDir(dataDir)
                .minFreeSpace(reserveMebibytes << 20)
                .build();
        try (MemberStore store = new InMemoryProvider().open(settings)) {
            DiskRoom room = new DiskRoom(
                    settings,
                    () -> {
                        throw new AssertionError("not needed for a snapshot");
                    },
                    store,
                    List::of);
            assertThatIOException()
                    .isThrownBy(() -> room.checkForTables(100))
                    .withMessageContaining("needs " + (reserveMebibytes / 4 + 1) + " MiB of free space");

            room.reserve().open(Set.of(), Duration.ofHours(1), 1);
            assertThatNoException().isThrownBy(() -> room.checkForTables(100));

            room.reserve().open(Set.of(), Duration.ZERO, 2);
            assertThatNoException().isThrownBy(room::checkForLoad);
            assertThatIOException().isThrownBy(room::checkForSnapshot);
        }
    }
}
