package io.raftify.member.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.node.PeerAddress;
import io.raftify.node.RaftNodeSettings;
import io.raftify.storage.MemberStore;
import io.raftify.storage.memory.InMemoryProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
class UnmeasuredDiskTests {

    @Test
    void warnsWhileFreeSpaceCannotBeMeasured(@TempDir Path root) throws IOException {
        Path dataDir = root.resolve("data");
        RaftNodeSettings settings = RaftNodeSettings.builder()
                .nodeId("n1")
                .peer("n1", new PeerAddress("127.0.0.1", 1))
                .dataDir(dataDir)
                .minFreeSpace(8L << 20)
                .build();
        try (MemberStore store = new InMemoryProvider().open(settings)) {
            DiskRoom room = new DiskRoom(
                    settings,
                    () -> {
                        throw new AssertionError("not needed with free space");
                    },
                    store,
                    List::of);

            room.look();
            assertThat(room.warning()).contains(dataDir + " cannot be measured");

            Files.createDirectory(dataDir);
            room.look();
            assertThat(room.warning()).isNull();
        }
    }
}
