package io.raftify.replication.divergence;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftify.replication.state.CodeVersion;
import io.raftify.replication.state.FieldForm;
import io.raftify.replication.wire.Checkpoint;
import io.raftify.replication.wire.FieldDigest;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class WholeStateTests {

    private static final long INITIAL = 7;
    private static final FieldForm TOTAL = new FieldForm("book.total", List.of(), 1, INITIAL);
    private static final WholeState NOTHING =
            new WholeState(new CodeVersion(1, List.of()), Checkpoint.getDefaultInstance());

    @Test
    void equalDigestsMatchAcrossARenameAndAnotherLayout() {
        FieldForm renamed = new FieldForm("book.sum", List.of("book.total"), 2, INITIAL);

        assertThat(state(renamed, 5).differencesFrom(state(TOTAL, 5))).isEmpty();
        assertThat(state(renamed, 6).differencesFrom(state(TOTAL, 5))).containsExactly("book.sum");
    }

    @Test
    void fieldOfOneBuildDiffersOnceItIsUsed() {
        assertThat(state(TOTAL, INITIAL).differencesFrom(NOTHING)).isEmpty();
        assertThat(NOTHING.differencesFrom(state(TOTAL, INITIAL))).isEmpty();
        assertThat(state(TOTAL, 5).differencesFrom(NOTHING)).containsExactly("book.total");
        assertThat(NOTHING.differencesFrom(state(TOTAL, 5))).containsExactly("book.total");
    }

    @Test
    void streamedStateWithoutADigestNeverMatches() {
        FieldForm streamed = new FieldForm("book", List.of(), FieldForm.STREAMED, 0);
        WholeState without = new WholeState(new CodeVersion(1, List.of(streamed)), Checkpoint.getDefaultInstance());

        assertThat(without.differencesFrom(without)).containsExactly("book");
        assertThat(state(streamed, 5).differencesFrom(state(streamed, 5))).isEmpty();
    }

    private static WholeState state(FieldForm field, long digest) {
        ByteString bytes =
                ByteString.copyFrom(ByteBuffer.allocate(16).putLong(digest).array());
        return new WholeState(
                new CodeVersion(1, List.of(field)),
                Checkpoint.newBuilder()
                        .addFields(
                                FieldDigest.newBuilder().setField(field.name()).setDigest(bytes))
                        .build());
    }
}
