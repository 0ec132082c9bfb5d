package io.raftify.member.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.raftify.member.common.FailStop;
import io.raftify.member.consensus.Consensus;
import io.raftify.member.consensus.Membership;
import io.raftify.member.consensus.Outcome;
import io.raftify.member.dedup.ExactlyOnce;
import io.raftify.member.wire.Entry;
import io.raftify.node.CommittedCommand;
import io.raftify.node.FormatVersion;
import io.raftify.node.PeerAddress;
import io.raftify.node.RaftNodeSettings;
import io.raftify.node.Standby;
import io.raftify.node.StateMachine;
import io.raftify.node.StateSnapshot;
import io.raftify.node.StorageType;
import io.raftify.node.StoredSnapshot;
import io.raftify.node.UnsupportedEntryException;
import io.raftify.seam.Referee;
import io.raftify.storage.memory.InMemoryMemberStore;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@NullMarked
@Timeout(60)
class OutcomesOfABatchTests {

    private static final long UNSUPPORTED = 4;

    private final List<Outcome.Kind> ended = new CopyOnWriteArrayList<>();
    private volatile Referee.Next next = Referee.Next.APPLY;

    @Test
    void earlierResultsReachTheirCallersIfTheMemberParks() {
        Applier applier = applierOf(index -> {
            if (index == UNSUPPORTED) {
                throw new UnsupportedEntryException("This build lacks the command.");
            }
        });
        for (long index = 1; index <= UNSUPPORTED; index++) {
            give(applier, index);
        }
        applier.delivery().close();

        assertThat(ended)
                .containsExactly(Outcome.Kind.RESULT, Outcome.Kind.RESULT, Outcome.Kind.RESULT, Outcome.Kind.UNKNOWN);
    }

    @Test
    void outcomeInABacklogDoesNotWaitForASlowCommand() {
        CompletableFuture<Void> slowCommand = new CompletableFuture<>();
        Applier applier = applierOf(index -> {
            if (index == 2) {
                slowCommand.join();
            }
        });
        next = Referee.Next.WAIT;
        for (long index = 1; index <= 2; index++) {
            give(applier, index);
            applier.delivery().applied(index, () -> 2);
        }

        next = Referee.Next.APPLY;
        CompletableFuture<Void> backlog = CompletableFuture.runAsync(() -> applier.betweenEntries(2, _ -> 1, () -> {}));
        try {
            await().untilAsserted(() -> assertThat(ended).containsExactly(Outcome.Kind.RESULT));
        } finally {
            slowCommand.complete(null);
            backlog.join();
            applier.delivery().close();
        }
        assertThat(ended).containsExactly(Outcome.Kind.RESULT, Outcome.Kind.RESULT);
    }

    private void give(Applier applier, long index) {
        applier.apply(index, 1, entry(index), outcome -> ended.add(outcome.kind()));
    }

    private static ByteBuffer entry(long index) {
        return ByteBuffer.wrap(Entry.newBuilder()
                .setFormatVersion(FormatVersion.WRITTEN)
                .setSequence(index)
                .setCommand(ByteString.EMPTY)
                .build()
                .toByteArray());
    }

    private Applier applierOf(LongConsumer commands) {
        RaftNodeSettings settings = RaftNodeSettings.builder()
                .nodeId("n1")
                .clusterName("test")
                .peers(Map.of("n1", new PeerAddress("127.0.0.1", 1)))
                .storageType(StorageType.MEMORY)
                .build();
        DiskRoom room = new DiskRoom(
                settings, () -> new Membership(Set.of("n1"), Set.of()), new InMemoryMemberStore(), List::of);
        Applier applier = new Applier(
                settings,
                new SnapshotDirectory(Path.of("unused"), true),
                new ExactlyOnce(new Machine(commands)),
                new AppliedIndex(),
                new FailStop(),
                new Parking("n1", Duration.ofSeconds(1)),
                room,
                new SnapshotSchedule(0, 0, Duration.ZERO, room),
                (step, nanos) -> {});
        applier.attach(index -> new Consensus.Entry(1, entry(index)));
        return applier;
    }

    /** Like replicated beans, it lets nothing out once it has failed at an entry. */
    private final class Machine implements StateMachine {

        private final LongConsumer commands;
        private volatile boolean failed;

        Machine(LongConsumer commands) {
            this.commands = commands;
        }

        @Override
        public Standby standby() {
            return new Referee() {
                @Override
                public Next next() {
                    return next;
                }

                @Override
                public void failed(String reason) {
                    failed = true;
                }

                @Override
                public boolean mayExpose(long command) {
                    return !failed;
                }
            };
        }

        @Override
        public byte[] apply(CommittedCommand command) {
            commands.accept(command.index());
            return new byte[0];
        }

        @Override
        public StateSnapshot snapshot() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void restore(StoredSnapshot snapshot) {
            throw new UnsupportedOperationException();
        }
    }
}
