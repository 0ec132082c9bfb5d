package io.raftify.member.dedup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftify.member.consensus.Outcome;
import io.raftify.member.wire.Key;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class KeyedOutcomesTest {

    private final KeyedOutcomes keyed = new KeyedOutcomes();

    private static Key key(String name, int form, String arguments) {
        return Key.newBuilder()
                .setName(ByteString.copyFromUtf8(name))
                .setForm(form)
                .setArguments(ByteString.copyFromUtf8(arguments))
                .build();
    }

    private static Outcome result(int size) {
        return Outcome.result(new byte[size]);
    }

    @Test
    void a_key_is_kept_for_a_day_and_not_longer() {
        Key key = key("order 7", 1, "a");
        keyed.keep(key, result(1), 1_000);

        keyed.expire(1_000 + KeyedOutcomes.KEPT.toMillis());
        assertThat(keyed.find(key)).isNotNull();

        keyed.expire(1_001 + KeyedOutcomes.KEPT.toMillis());
        assertThat(keyed.find(key)).isNull();
        assertThat(keyed.bytes()).isZero();
    }

    @Test
    void arguments_of_another_form_are_not_compared_and_those_of_the_same_are() {
        Outcome outcome = result(1);
        keyed.keep(key("order 7", 1, "a"), outcome, 0);

        assertThat(keyed.find(key("order 7", 2, "b"))).isEqualTo(outcome);
        assertThat(keyed.find(key("order 7", 1, "a"))).isEqualTo(outcome);
        assertThat(keyed.find(key("order 7", 1, "b")).kind()).isEqualTo(Outcome.Kind.KEY_REUSED);
        assertThat(keyed.find(key("order 8", 1, "a"))).isNull();
    }

    @Test
    void the_oldest_keys_make_room_for_new_ones() {
        for (int i = 0; i <= KeyedOutcomes.MOST; i++) {
            keyed.keep(key("order " + i, 1, ""), result(1), 0);
        }
        keyed.expire(0);

        assertThat(keyed.size()).isEqualTo(KeyedOutcomes.MOST);
        assertThat(keyed.find(key("order 0", 1, ""))).isNull();
        assertThat(keyed.find(key("order 1", 1, ""))).isNotNull();
    }

    /** The length of an outcome is not in the log: messages of exceptions differ between Java versions. */
    @Test
    void which_keys_are_known_does_not_depend_on_how_long_outcomes_are() throws IOException {
        for (int i = 1; i <= 70; i++) {
            keyed.keep(key("order " + i, 1, ""), result(1 << 20), 0);
        }

        assertThat(keyed.size()).isEqualTo(70);
        assertThat(keyed.bytes()).isLessThanOrEqualTo(KeyedOutcomes.MOST_BYTES);
        assertThat(keyed.find(key("order 1", 1, "")).kind()).isEqualTo(Outcome.Kind.NOT_KEPT);
        assertThat(keyed.find(key("order 70", 1, "")).result()).hasSize(1 << 20);

        ByteArrayOutputStream written = new ByteArrayOutputStream();
        keyed.write(new DataOutputStream(written));
        KeyedOutcomes restored =
                KeyedOutcomes.read(new DataInputStream(new ByteArrayInputStream(written.toByteArray())));
        assertThat(restored.size()).isEqualTo(70);
        assertThat(restored.bytes()).isEqualTo(keyed.bytes());
        assertThat(restored.find(key("order 1", 1, "")).kind()).isEqualTo(Outcome.Kind.NOT_KEPT);
        restored.keep(key("order 71", 1, ""), result(1 << 20), 0);
        assertThat(restored.bytes()).isLessThanOrEqualTo(KeyedOutcomes.MOST_BYTES);
    }
}
