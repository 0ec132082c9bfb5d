package io.raftify.storage.lmdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.member.FreePorts;
import io.raftify.node.CallKey;
import io.raftify.node.CommittedCommand;
import io.raftify.node.KeyPolicy;
import io.raftify.node.PeerAddress;
import io.raftify.node.RaftNode;
import io.raftify.node.RaftNodeSettings;
import io.raftify.node.StateMachine;
import io.raftify.node.StateSnapshot;
import io.raftify.node.StoredSnapshot;
import io.raftify.seam.InternalNode;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.commons.io.FileUtils;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code -Draftify.keys=5000000} sets the number of keys. */
@NullMarked
@Tag("slow")
class ManyKeysTests {

    private static final int KEYS = Integer.getInteger("raftify.keys", 150_000);
    private static final int IN_FLIGHT = 500;
    private static final Duration DEADLINE = Duration.ofMinutes(2);

    @Test
    void retryAfterManyOtherKeysAndARestartIsAppliedOnce(@TempDir Path directory) {
        RaftNodeSettings settings = RaftNodeSettings.builder()
                .nodeId("n1")
                .clusterName("test")
                .dataDir(directory)
                .peers(Map.of("n1", new PeerAddress("127.0.0.1", FreePorts.one())))
                .build();
        Map<Integer, Long> sample = new HashMap<>();
        try (InternalNode node = (InternalNode) RaftNode.create(settings, new Counter())) {
            node.start();
            long start = System.nanoTime();
            for (int from = 0; from < KEYS; from += IN_FLIGHT) {
                int to = Math.min(KEYS, from + IN_FLIGHT);
                List<CompletableFuture<Long>> calls = IntStream.range(from, to)
                        .mapToObj(key -> call(node, key))
                        .toList();
                calls.forEach(CompletableFuture::join);
                sample.put(from, calls.get(0).join());
                if (to % 500_000 == 0 || to == KEYS) {
                    System.out.printf("%,d keys after %.0f s%n", to, (System.nanoTime() - start) / 1e9);
                }
            }
        }
        System.out.printf(
                "%,d bytes of tables%n",
                FileUtils.sizeOfDirectory(directory.resolve("tables").toFile()));
        try (InternalNode node = (InternalNode) RaftNode.create(settings, new Counter())) {
            node.start();
            sample.forEach((key, result) -> assertThat(call(node, key).join()).isEqualTo(result));
            assertThat(node.keyRetention().keys()).isEqualTo(KEYS);
            assertThat(node.keyBudget().policy()).isEqualTo(KeyPolicy.DEFAULT);
            assertThat(call(node, KEYS).join()).isEqualTo(KEYS + 1);
        }
    }

    private static CompletableFuture<Long> call(InternalNode node, int key) {
        byte[] name = ByteBuffer.allocate(32).putInt(key).array();
        return node.propose(name, new CallKey(name, 1, name), DEADLINE)
                .thenApply(result -> ByteBuffer.wrap(result).getLong());
    }

    /** Its results have about the size of a bean's. */
    private static final class Counter implements StateMachine {
        private long count;

        @Override
        public byte[] apply(CommittedCommand command) {
            return ByteBuffer.allocate(48).putLong(++count).array();
        }

        @Override
        public StateSnapshot snapshot() {
            long fixed = count;
            return out -> new DataOutputStream(out).writeLong(fixed);
        }

        @Override
        public void restore(StoredSnapshot snapshot) throws IOException {
            try (DataInputStream in = new DataInputStream(snapshot.open())) {
                count = in.readLong();
            }
        }
    }
}
