package io.raftify.storage.lmdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.member.FreePorts;
import io.raftify.node.PeerAddress;
import io.raftify.node.RaftNode;
import io.raftify.node.RaftNodeSettings;
import io.raftify.node.StorageType;
import io.raftify.testing.Processes;
import io.raftify.testing.QuickStart;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a member in a JVM that denies memory access through {@code sun.misc.Unsafe}, which JEP 498 plans as the default. */
@NullMarked
@Tag("extended")
class DeniedUnsafeTests {

    private static final String WROTE = "The member has written its tables";

    @TempDir
    Path root;

    @Test
    void engineAndLmdbNeedNoUnsafe() throws Exception {
        assertThat(run()).contains(WROTE);
    }

    private String run() throws Exception {
        List<String> options = QuickStart.options("--sun-misc-unsafe-memory-access=deny");
        return Processes.run(Processes.java(options, Member.class, List.of(root.resolve("n1"))), Duration.ofMinutes(3))
                .output();
    }

    static final class Member {
        public static void main(String[] arguments) {
            Duration deadline = Duration.ofMinutes(1);
            Path directory = Path.of(arguments[0]);
            RaftNodeSettings settings = RaftNodeSettings.builder()
                    .nodeId("n1")
                    .dataDir(directory)
                    .peer("n1", new PeerAddress("127.0.0.1", FreePorts.one()))
                    .storageType(StorageType.LMDB)
                    .build();
            try (RaftNode node = RaftNode.create(settings, new Counters(100))) {
                node.start();
                await().atMost(deadline).until(() -> {
                    node.propose(ByteBuffer.allocate(Integer.BYTES).putInt(10).array(), deadline)
                            .join();
                    return node.formatLevel() > 1;
                });
                node.snapshot().join();
                await().atMost(deadline)
                        .untilAsserted(
                                () -> assertThat(directory.resolve("tables")).isNotEmptyDirectory());
                System.out.println(WROTE);
            }
        }
    }
}
