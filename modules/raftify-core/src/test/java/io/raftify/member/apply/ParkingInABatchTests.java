package io.raftify.member.apply;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftify.member.common.FailStop;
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
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class ParkingInABatchTests {

    private static final long UNSUPPORTED = 4;

    @Test
    void earlierResultsOfTheBatchReachTheirCallers() {
        Applier applier = applierOf(new ParksAtTheFourthEntry());
        List<Outcome.Kind> ended = new CopyOnWriteArrayList<>();
        for (long index = 1; index <= UNSUPPORTED; index++) {
            Entry entry = Entry.newBuilder()
                    .setFormatVersion(FormatVersion.WRITTEN)
                    .setSequence(index)
                    .setCommand(ByteString.EMPTY)
                    .build();
            applier.apply(index, 1, ByteBuffer.wrap(entry.toByteArray()), outcome -> ended.add(outcome.kind()));
        }
        applier.delivery().close();

        assertThat(ended)
                .containsExactly(Outcome.Kind.RESULT, Outcome.Kind.RESULT, Outcome.Kind.RESULT, Outcome.Kind.UNKNOWN);
    }

    private static Applier applierOf(StateMachine stateMachine) {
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
                new ExactlyOnce(stateMachine),
                new AppliedIndex(),
                new FailStop(),
                new Parking("n1", Duration.ofSeconds(1)),
                room,
                new SnapshotSchedule(0, 0, Duration.ZERO, room),
                (step, nanos) -> {});
        applier.attach(index -> null);
        return applier;
    }

    /** Like replicated beans, it lets nothing out once it has failed at an entry. */
    private static final class ParksAtTheFourthEntry implements StateMachine {

        private volatile boolean failed;

        @Override
        public Standby standby() {
            return new Referee() {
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
            if (command.index() == UNSUPPORTED) {
                throw new UnsupportedEntryException("This build lacks the command.");
            }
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
