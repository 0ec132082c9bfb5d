package io.raftify.member.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.raftify.member.FreePorts;
import io.raftify.member.common.FailStop;
import io.raftify.member.common.MemberThreads;
import io.raftify.member.consensus.Consensus;
import io.raftify.member.consensus.Membership;
import io.raftify.member.dedup.ExactlyOnce;
import io.raftify.node.CommittedCommand;
import io.raftify.node.PeerAddress;
import io.raftify.node.RaftNode;
import io.raftify.node.RaftNodeSettings;
import io.raftify.node.StateMachine;
import io.raftify.node.StateSnapshot;
import io.raftify.node.StorageType;
import io.raftify.node.StoredSnapshot;
import io.raftify.storage.memory.InMemoryMemberStore;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A snapshot that cannot be written costs nothing but a longer log. */
class FailedSnapshotTest {

    enum Failure {
        TAKING,
        TAKING_WITH_AN_ERROR,
        WRITING,
        WRITING_WITH_AN_ERROR
    }

    private volatile Failure failure;

    @ParameterizedTest
    @EnumSource
    void the_member_goes_on_and_the_next_one_is_written(Failure kind) throws Exception {
        try (RaftNode node = RaftNode.create(alone(), new FailsOnRequest())) {
            node.start();
            propose(node);
            long first = node.snapshot().get(20, TimeUnit.SECONDS);
            propose(node);
            failure = kind;

            assertThatExceptionOfType(ExecutionException.class)
                    .isThrownBy(() -> node.snapshot().get(20, TimeUnit.SECONDS))
                    .withMessageContaining("on request");

            assertThat(node.status().snapshotIndex()).isEqualTo(first);
            propose(node);
            failure = null;
            assertThat(node.snapshot().get(20, TimeUnit.SECONDS)).isGreaterThan(first);
            assertThat(node.status().failure()).isNull();
        }
    }

    @Test
    void asking_once_is_one_try_also_if_the_member_looks_again_while_the_failure_is_told() {
        DiskRoom room = new DiskRoom(
                alone(), () -> new Membership(Set.of("n1"), Set.of()), new InMemoryMemberStore(), List::of);
        SnapshotSchedule schedule = new SnapshotSchedule(0, 0, Duration.ZERO, room);
        schedule.applied(1, 1);
        Applier applier = new Applier(
                alone(),
                new SnapshotDirectory(Path.of("unused"), true),
                new ExactlyOnce(new FailsOnRequest()),
                new AppliedIndex(),
                new FailStop(),
                new Parking("n1", Duration.ofSeconds(1)),
                room,
                schedule,
                (step, nanos) -> {});
        List<Consumer<String>> tries = new ArrayList<>();
        Snapshots snapshots =
                new Snapshots(takingSnapshots(tries), applier, room, Runnable::run, MemberThreads.clock("n1"));
        CompletableFuture<Long> asked = snapshots.now();
        asked.whenComplete((index, failed) -> snapshots.look());

        tries.get(0).accept("on request");

        assertThat(asked).isCompletedExceptionally();
        assertThat(tries).hasSize(1);
    }

    /** An engine that is asked for nothing else. */
    @SuppressWarnings("unchecked")
    private static Consensus takingSnapshots(List<Consumer<String>> tries) {
        return (Consensus) Proxy.newProxyInstance(
                Consensus.class.getClassLoader(), new Class<?>[] {Consensus.class}, (engine, method, arguments) -> {
                    tries.add((Consumer<String>) arguments[0]);
                    return null;
                });
    }

    private static RaftNodeSettings alone() {
        return RaftNodeSettings.builder()
                .nodeId("n1")
                .clusterName("test")
                .peers(Map.of(
                        "n1", new PeerAddress("127.0.0.1", FreePorts.find(1).get(0))))
                .storageType(StorageType.MEMORY)
                .build();
    }

    private static void propose(RaftNode node) throws Exception {
        node.propose(new byte[] {1}, Duration.ofSeconds(10)).get();
    }

    private final class FailsOnRequest implements StateMachine {

        @Override
        public byte[] apply(CommittedCommand command) {
            return new byte[0];
        }

        @Override
        public StateSnapshot snapshot() {
            if (failure == Failure.TAKING) {
                throw new IllegalStateException("on request");
            }
            if (failure == Failure.TAKING_WITH_AN_ERROR) {
                throw new AssertionError("on request");
            }
            return out -> {
                out.write(1);
                if (failure == Failure.WRITING) {
                    throw new IOException("on request");
                }
                if (failure == Failure.WRITING_WITH_AN_ERROR) {
                    throw new AssertionError("on request");
                }
            };
        }

        @Override
        public void restore(StoredSnapshot snapshot) {
            // Nothing is kept.
        }
    }
}
