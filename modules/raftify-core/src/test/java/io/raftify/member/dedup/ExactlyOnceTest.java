package io.raftify.member.dedup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.google.protobuf.ByteString;
import io.raftify.member.Ledger;
import io.raftify.member.consensus.Outcome;
import io.raftify.member.consensus.Outcome.Kind;
import io.raftify.member.wire.Entry;
import io.raftify.member.wire.Key;
import io.raftify.node.FormatVersion;
import io.raftify.node.UnsupportedEntryException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** However often a command stands in the log, it is applied once, and everybody who asks hears the same. */
class ExactlyOnceTest {

    private static final long DAY = Duration.ofDays(1).toMillis();

    private final Ledger ledger = new Ledger();
    private final ExactlyOnce state = new ExactlyOnce(ledger);
    private final List<Entry> log = new ArrayList<>();

    private static Entry.Builder question(long since, long sequence) {
        return Entry.newBuilder()
                .setFormatVersion(FormatVersion.WRITTEN)
                .setProposer("n1")
                .setProposedAtMillis(1_000)
                .setSince(since)
                .setSequence(sequence);
    }

    private static Entry.Builder command(long since, long sequence, String line) {
        return question(since, sequence).setCommand(ByteString.copyFromUtf8(line));
    }

    private static Key key(String arguments) {
        return Key.newBuilder()
                .setName(ByteString.copyFromUtf8("order 7"))
                .setArguments(ByteString.copyFromUtf8(arguments))
                .build();
    }

    private Outcome apply(Entry.Builder entry) {
        log.add(entry.build());
        return apply(state, log.size(), entry.build());
    }

    private static Outcome apply(ExactlyOnce state, long index, Entry entry) {
        return state.apply(index, 1, ByteBuffer.wrap(entry.toByteArray()));
    }

    private static String text(Outcome outcome) {
        return outcome.kind() + " " + new String(outcome.result(), java.nio.charset.StandardCharsets.UTF_8);
    }

    @Test
    void a_command_that_comes_again_is_answered_with_its_first_result() {
        assertThat(text(apply(command(0, 1, "a")))).isEqualTo("RESULT 1");
        assertThat(text(apply(command(0, 2, "b")))).isEqualTo("RESULT 2");
        assertThat(text(apply(command(0, 1, "a")))).isEqualTo("RESULT 1");
        assertThat(text(apply(question(0, 2)))).isEqualTo("RESULT 2");
        assertThat(ledger.lines()).containsExactly("a", "b");
    }

    @Test
    void a_key_that_is_kept_shares_no_memory_with_its_entry() {
        byte[] entry = command(0, 1, "a").setKey(key("x")).build().toByteArray();
        state.apply(1, 1, ByteBuffer.wrap(entry));

        Arrays.fill(entry, (byte) 0);

        assertThat(text(apply(state, 2, command(0, 2, "a").setKey(key("x")).build())))
                .isEqualTo("RESULT 1");
    }

    @Test
    void a_command_whose_outcome_was_asked_for_first_is_never_applied() {
        assertThat(apply(question(0, 1)).kind()).isEqualTo(Kind.RESOLVED);
        assertThat(apply(command(0, 1, "late")).kind()).isEqualTo(Kind.RESOLVED);
        assertThat(ledger.lines()).isEmpty();
    }

    @Test
    void a_call_with_the_key_of_another_one_is_answered_with_its_result_or_refused_if_it_is_not_the_same() {
        assertThat(text(apply(command(0, 1, "a").setKey(key("same"))))).isEqualTo("RESULT 1");
        assertThat(text(apply(command(1, 1, "a").setKey(key("same"))))).isEqualTo("RESULT 1");
        assertThat(apply(command(1, 2, "b").setKey(key("other"))).kind()).isEqualTo(Kind.KEY_REUSED);
        assertThat(ledger.lines()).containsExactly("a");
    }

    @Test
    void a_copy_that_comes_after_its_session_was_forgotten_is_refused_and_not_applied() {
        apply(command(0, 1, "a").setKey(key("a")));
        apply(command(1, 1, "b").setProposer("n2").setProposedAtMillis(3 * DAY));
        assertThat(text(apply(command(0, 1, "a"))))
                .as("one clock alone makes nothing forgotten")
                .isEqualTo("RESULT 1");
        assertThat(text(apply(command(1, 2, "a").setKey(key("a"))))).isEqualTo("RESULT 1");
        apply(command(1, 3, "c").setKey(Key.newBuilder().setName(ByteString.copyFromUtf8("another"))));
        assertThat(text(apply(command(1, 4, "a").setKey(key("a")))))
                .as("nor a key, when another one is kept")
                .isEqualTo("RESULT 1");

        long now = 6 * DAY;
        apply(command(log.size(), 1, "d").setProposer("n2").setProposedAtMillis(now));
        apply(command(log.size(), 1, "e").setProposer("n3").setProposedAtMillis(now));

        assertThat(apply(command(0, 1, "a")).kind()).isEqualTo(Kind.FORGOTTEN);
        assertThat(ledger.lines()).containsExactly("a", "b", "c", "d", "e");
    }

    @Test
    void a_member_that_was_restored_knows_what_was_applied_before_and_goes_on_like_the_others() throws IOException {
        apply(command(0, 1, "a").setKey(key("same")));
        apply(command(0, 2, "b"));
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        state.snapshot().writeTo(snapshot);
        Ledger restoredLedger = new Ledger();
        ExactlyOnce restored = new ExactlyOnce(restoredLedger);
        restored.restore(() -> new ByteArrayInputStream(snapshot.toByteArray()));
        assertThat(restoredLedger.lines()).containsExactly("a", "b");

        List<Entry.Builder> next = List.of(
                command(0, 1, "a"),
                command(1, 1, "a").setKey(key("same")),
                command(0, 3, "c").setAnsweredBelow(3),
                command(0, 2, "b"),
                question(0, 4),
                command(0, 4, "d"));
        for (Entry.Builder entry : next) {
            Outcome here = apply(entry);
            assertThat(text(apply(restored, log.size(), entry.build()))).isEqualTo(text(here));
        }
        assertThat(restoredLedger.lines()).isEqualTo(ledger.lines()).containsExactly("a", "b", "c");
        ByteArrayOutputStream one = new ByteArrayOutputStream();
        ByteArrayOutputStream other = new ByteArrayOutputStream();
        state.snapshot().writeTo(one);
        restored.snapshot().writeTo(other);
        assertThat(other.toByteArray()).isEqualTo(one.toByteArray());
    }

    @Test
    void an_entry_of_another_version_or_none_at_all_asks_for_another_build() {
        assertThatExceptionOfType(UnsupportedEntryException.class)
                .isThrownBy(() -> apply(command(0, 1, "a").setFormatVersion(2)))
                .withMessageContaining("format version 2");
        assertThatExceptionOfType(UnsupportedEntryException.class)
                .isThrownBy(() -> state.apply(1, 1, ByteBuffer.wrap(new byte[] {1, 2, 3})));
    }
}
