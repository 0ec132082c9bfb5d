package io.raftify.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.node.CommittedCommand;
import io.raftify.node.StateMachine;
import io.raftify.node.StateSnapshot;
import io.raftify.node.StoredSnapshot;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A slow disk or a distant member delays each command, but does not lower the capacity. */
@NullMarked
@Tag("slow")
class BusySlowCommitsTests {

    private static final long WORK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    @ParameterizedTest
    @CsvSource({"300, 0, 5", "1200, 0, 10", "0, 70, 5"})
    void futuresAtSeventyPercentOfTheCapacitySucceed(
            long syncMillis, long distanceMillis, long timeoutSeconds, @TempDir Path directory) {
        try (TestCluster cluster = TestCluster.of(
                        3, directory, settings -> settings.electionTimeout(TestCluster.PATIENT_ELECTION_TIMEOUT))
                .withStores(UnreliableStore::new)
                .withStateMachines(member -> new Worker())
                .startAll()) {
            List<TestCluster.Member> members = cluster.running();
            members.forEach(member -> member.propose("warm-up").join());
            for (TestCluster.Member member : members) {
                ((UnreliableStore) member.store()).slow(Duration.ofMillis(syncMillis));
                cluster.names().stream()
                        .filter(peer -> !peer.equals(member.name))
                        .forEach(peer -> member.transport().delay(peer, Duration.ofMillis(distanceMillis)));
            }

            List<CompletableFuture<byte[]>> calls = new ArrayList<>();
            long start = System.nanoTime();
            for (int i = 0; i < 700; i++) {
                pauseUntil(start + i * WORK_NANOS * 10 / 7);
                calls.add(members.get(i % 3).node.propose(new byte[1], Duration.ofSeconds(timeoutSeconds)));
            }

            assertThat(CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new)))
                    .succeedsWithin(TestCluster.DEADLINE);
        }
    }

    private static void pauseUntil(long end) {
        while (System.nanoTime() - end < 0) {
            LockSupport.parkNanos(end - System.nanoTime());
        }
    }

    private static final class Worker implements StateMachine {

        @Override
        public byte[] apply(CommittedCommand command) {
            pauseUntil(System.nanoTime() + WORK_NANOS);
            return new byte[0];
        }

        @Override
        public StateSnapshot snapshot() {
            return out -> {};
        }

        @Override
        public void restore(StoredSnapshot snapshot) {}
    }
}
