package io.raftify.member.calls;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftify.member.wire.Entry;
import java.io.IOException;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NoteStampTests {

    private static final Entry PROPOSED =
            Entry.newBuilder().setProposer("n2").setProposedAtMillis(5).build();

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 127, 128, 20_000})
    void stampsFollowTheEntryAndReplaceItsTime(int noteBytes) throws IOException {
        ByteString note = ByteString.copyFromUtf8("n".repeat(noteBytes));

        byte[] stamped = NoteStamp.add(PROPOSED.toByteArray(), note, OptionalLong.of(9));

        assertThat(stamped).startsWith(PROPOSED.toByteArray());
        assertThat(Entry.parseFrom(stamped))
                .isEqualTo(PROPOSED.toBuilder()
                        .setNote(note)
                        .setProposedAtMillis(9)
                        .build());
    }

    @Test
    void entryWithoutStampsStaysAsItWasProposed() {
        assertThat(NoteStamp.add(PROPOSED.toByteArray(), ByteString.EMPTY, OptionalLong.empty()))
                .isEqualTo(PROPOSED.toByteArray());
    }
}
