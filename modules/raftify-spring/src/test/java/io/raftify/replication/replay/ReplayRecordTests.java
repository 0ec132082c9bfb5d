package io.raftify.replication.replay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.google.protobuf.ByteString;
import io.raftify.fuzz.Fuzz;
import io.raftify.node.CommittedCommand;
import io.raftify.replication.encoding.format.CborFormat;
import io.raftify.replication.state.CodeVersion;
import io.raftify.replication.state.FieldForm;
import io.raftify.replication.wire.CommandOutcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplayRecordTests {

    private static final CodeVersion VERSION =
            new CodeVersion(7, List.of(new FieldForm("bean.field", List.of("bean.old"), 1, 2)));

    /** readUTF allocates for the stated length, which is at most 64 KiB. */
    private static final long LONGEST_NAME_ALLOCATION = 1 << 20;

    @TempDir
    Path directory;

    @Test
    void damagedFileYieldsOnlyWhatWasWritten() throws IOException {
        byte[] file = Files.readAllBytes(write(20).filesFrom(1).get(0));
        Segment whole = Segment.parse(file);
        assertThat(whole.version()).isEqualTo(VERSION);
        assertThat(whole.outcomes()).hasSize(2 * 20);

        Fuzz.target("replay record", file)
                .oneOf(4)
                .allocating(64, LONGEST_NAME_ALLOCATION)
                .run(input -> assertThat(whole.outcomes()
                                .containsAll(Segment.parse(input).outcomes()))
                        .isTrue());
    }

    @Test
    void malformedVersionIsRejected() {
        assertThatIOException().isThrownBy(() -> CodeVersion.parse(new byte[3]));
        Fuzz.target("code version", VERSION.toBytes())
                .oneOf(4)
                .allocating(64, LONGEST_NAME_ALLOCATION)
                .refusingBy(IOException.class)
                .run(CodeVersion::parse);
    }

    @Test
    void pruningKeepsEveryOutcomeFromTheGivenIndex() throws IOException {
        write(120_000).deleteBefore(90_000);

        List<Long> kept = new ArrayList<>();
        for (Path file : new ReplayRecord(directory, VERSION).filesFrom(0)) {
            Segment.read(file).outcomes().stream()
                    .map(OutcomeHash::index)
                    .distinct()
                    .forEach(kept::add);
        }

        assertThat(kept.get(0)).isBetween(30_000L, 90_000L);
        assertThat(kept)
                .isEqualTo(LongStream.rangeClosed(kept.get(0), 120_000).boxed().toList());
    }

    @Test
    void orderMattersInAScalarResultButNotInACollection() {
        assertThat(hash(List.of("a", "b"))).isEqualTo(hash(List.of("b", "a"))).isNotEqualTo(hash(List.of("a", "c")));
        assertThat(hash("ab")).isNotEqualTo(hash("ba"));
    }

    private static OutcomeHash hash(Object result) {
        ByteString value = ByteString.copyFrom(new CborFormat().mapper().writeValueAsBytes(result));
        return OutcomeHash.of(
                command(1),
                CommandOutcome.newBuilder().setCodec("cbor").setValue(value).build());
    }

    private ReplayRecord write(int commands) throws IOException {
        try (ReplayRecord record = new ReplayRecord(directory, VERSION)) {
            for (int index = 1; index <= commands; index++) {
                record.add(command(index), CommandOutcome.getDefaultInstance(), 0);
                record.flushWithinBudget();
            }
            record.add(commands, Map.of("bean.field", new byte[16]));
            return record;
        }
    }

    private static CommittedCommand command(long index) {
        return new CommittedCommand(index, 1, 0, "0-1-" + index, "n1", new byte[0]);
    }
}
