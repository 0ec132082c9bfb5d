package io.raftify.replication.replay;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftify.node.CommittedCommand;
import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.codec.CborCommandCodec;
import io.raftify.replication.deploy.ResultHash;
import io.raftify.replication.encoding.format.CborFormat;
import io.raftify.replication.outcome.QueryResults;
import io.raftify.replication.wire.BusinessException;
import io.raftify.replication.wire.CommandOutcome;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class OutcomeHashTests {

    static class Node {
        final Set<Node> neighbors = new HashSet<>();
        int weight;
    }

    /** Each call has other identity hash codes. */
    private static int hashOfAStar(int weight) throws NoSuchMethodException {
        Node center = new Node();
        for (int i = 0; i < 20; i++) {
            Node leaf = new Node();
            leaf.weight = weight + i;
            leaf.neighbors.add(center);
            center.neighbors.add(leaf);
        }
        ReplicatedMethod method = new ReplicatedMethod(
                "star",
                1,
                null,
                false,
                "bean",
                Node.class,
                Node.class.getMethod("toString"),
                List.of(),
                Node.class,
                -1,
                -1);
        CommandOutcome outcome = QueryResults.write(
                        new CborCommandCodec(new CborFormat()), method, center, CommandOutcome.newBuilder())
                .build();
        return OutcomeHash.of(new CommittedCommand(1, 1, 0, "id", "n1", new byte[0]), outcome)
                .value();
    }

    @Test
    void aResultWithoutATreeIsComparedByItsContent() throws NoSuchMethodException {
        assertThat(hashOfAStar(1)).isEqualTo(hashOfAStar(1)).isNotEqualTo(hashOfAStar(2));
    }

    @Test
    void everyByteCountsAsInReleasedRecords() {
        long seed = Long.getLong("raftify.test.seed", 102);
        System.out.println("Seed: " + seed);
        Random random = new Random(seed);
        CommittedCommand command = new CommittedCommand(1, 1, 0, "id", "n1", new byte[0]);
        for (int first = 0; first < 256; first++) {
            byte[] value = new byte[1 + random.nextInt(40)];
            random.nextBytes(value);
            value[0] = (byte) first;
            boolean composite = first >= 0x80 && first < 0xc0;
            int expected = 0;
            for (byte each : value) {
                int mixed = (each + 129) * 0x9E3779B1;
                mixed = (mixed ^ (mixed >>> 15)) * 0x85EBCA6B;
                expected = (composite ? expected : expected * 31) + (mixed ^ (mixed >>> 13));
            }
            CommandOutcome outcome = CommandOutcome.newBuilder()
                    .setCodec("cbor")
                    .setValue(ByteString.copyFrom(value))
                    .build();
            assertThat(OutcomeHash.of(command, outcome).value()).isEqualTo(expected);
        }
    }

    /** The replay records of preview 7 hold these hashes, for the result (30, 70) and for an exception with the field 30. */
    @Test
    void outcomesKeepTheirReleasedHashes() {
        CommittedCommand command = new CommittedCommand(1, 1, 0, "id", "n1", new byte[0]);
        CommandOutcome split = CommandOutcome.newBuilder()
                .setCodec("cbor")
                .setValue(ByteString.fromHex("82181e1846"))
                .build();
        CommandOutcome declined = CommandOutcome.newBuilder()
                .setException(BusinessException.newBuilder()
                        .setType("Declined")
                        .putFields("missing", ByteString.fromHex("181e"))
                        .setCause(BusinessException.newBuilder().setType("Overdrawn")))
                .build();

        assertThat(OutcomeHash.all(command, split, ResultHash.of(split)))
                .containsExactly(new OutcomeHash(1, 3355, 1, 1861853841), new OutcomeHash(1, 3355, 2, -280647549));
        assertThat(OutcomeHash.all(command, declined, ResultHash.of(declined)))
                .containsExactly(
                        new OutcomeHash(1, 3355, 0, 0),
                        new OutcomeHash(1, 3355, 2, 632840270),
                        new OutcomeHash(1, 3355, 4, -2123121249));
    }
}
