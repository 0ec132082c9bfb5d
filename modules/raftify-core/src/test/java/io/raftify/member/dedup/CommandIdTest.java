package io.raftify.member.dedup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CommandIdTest {

    @Test
    void what_is_shown_names_the_same_command() {
        for (long tag : new long[] {0, 1, -1, Long.MIN_VALUE, 0x9f86d081L}) {
            CommandId id = new CommandId(new CommandId.Session(812, tag), 17);
            assertThat(CommandId.parse(id.toString())).isEqualTo(id);
        }
        assertThat(new CommandId(new CommandId.Session(812, 0x9f86d081L), 17)).hasToString("812-9f86d081-17");
        assertThat(CommandId.parse("812-17")).as("an id of release bc57241").hasToString("812-17");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "order 7", "1-0", "1-x-1", "1-1-0", "-1-1-1", "1-1-99999999999999999999", "1-1-1 "})
    void what_is_none_is_refused(String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> CommandId.parse(text))
                .withMessageContaining("'" + text + "'");
    }
}
